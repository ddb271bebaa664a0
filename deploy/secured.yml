# Shared service definitions for the secured compose cluster (profile "tls"). All certificates and the CA's private key
# are in one volume, so this is a demo. For production, see docs/run/security.md.
services:
  # Issues the certificates and exits. Each run reissues all of them except the CA's.
  certificates:
    extends:
      file: member.yml
      service: building-member
    image: ${LEASEHOLD_IMAGE:-leasehold:secured}
    restart: "no"
    entrypoint:
      - sh
      - -euc
    command:
      - |
        [ -f ca.key ] || leasectl cert init --dir .
        for name in s1 s2 s3; do leasectl cert member $$name $$name localhost 127.0.0.1 --dir .; done
        for name in root app; do leasectl cert client $$name --dir .; done
    healthcheck:
      disable: true
  member:
    extends:
      file: member.yml
      service: member
    image: ${LEASEHOLD_IMAGE:-leasehold:secured}
    environment:
      LEASEHOLD_INITIAL_CLUSTER: s1=https://s1:2380,s2=https://s2:2380,s3=https://s3:2380
      # A restore writes a new token to .env; see docs/run/compose.md.
      LEASEHOLD_INITIAL_CLUSTER_TOKEN: ${LEASEHOLD_SECURED_CLUSTER_TOKEN:-secured}
      LEASEHOLD_LISTEN_CLIENT_URLS: https://0.0.0.0:2379
      LEASEHOLD_LISTEN_PEER_URLS: https://0.0.0.0:2380
      LEASEHOLD_TRUSTED_CA_FILE: /tls/ca.pem
      LEASEHOLD_PEER_TRUSTED_CA_FILE: /tls/ca.pem
      LEASEHOLD_PEER_CERT_ALLOWED_CN: s1,s2,s3
  # Adds the users named in the certificates and enables auth. Does nothing if auth is already enabled.
  users:
    extends:
      service: client
    entrypoint:
      - sh
      - -euc
    command:
      - |
        status=$$(leasectl auth status)
        case $$status in *"Status: true"*) exit 0 ;; esac
        users=$$(leasectl user list)
        for user in root app; do
          echo "$$users" | grep -qx $$user || leasectl user add $$user --no-password
        done
        leasectl role list | grep -qx app || leasectl role add app
        leasectl role grant-permission app readwrite app/ --prefix
        leasectl user grant-role app app
        leasectl auth enable
  # leasectl, configured to authenticate as the user root.
  client:
    extends:
      file: member.yml
      service: member
    image: ${LEASEHOLD_IMAGE:-leasehold:secured}
    restart: "no"
    environment:
      LEASECTL_ENDPOINTS: https://s1:2379,https://s2:2379,https://s3:2379
      LEASECTL_CACERT: /tls/ca.pem
      LEASECTL_CERT: /tls/root.pem
      LEASECTL_KEY: /tls/root.key
    entrypoint:
      - leasectl
    command:
      - member
      - list
    healthcheck:
      disable: true
