# Three members on this machine: docker compose up --build -d
# With dashboards: docker compose --profile monitoring up --build -d
# A second cluster that requires a client certificate and a user: docker compose up --build -d secured
# Stop all of these: docker compose --profile tls --profile monitoring down
#
# The client ports 2379, 22379 and 32379 are published on loopback only, because the members accept any client. Set
# LEASEHOLD_BIND to publish them on another address. See docs/run/compose.md.

x-cluster: &cluster
  LEASEHOLD_INITIAL_CLUSTER: n1=http://n1:2380,n2=http://n2:2380,n3=http://n3:2380

services:
  n1:
    extends:
      file: deploy/member.yml
      service: building-member
    environment:
      <<: *cluster
      LEASEHOLD_NAME: n1
      LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS: http://n1:2380
      LEASEHOLD_ADVERTISE_CLIENT_URLS: http://n1:2379
    ports:
      - "${LEASEHOLD_BIND:-127.0.0.1}:2379:2379"
    volumes:
      - n1:/data
  n2:
    extends:
      file: deploy/member.yml
      service: member
    environment:
      <<: *cluster
      LEASEHOLD_NAME: n2
      LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS: http://n2:2380
      LEASEHOLD_ADVERTISE_CLIENT_URLS: http://n2:2379
    ports:
      - "${LEASEHOLD_BIND:-127.0.0.1}:22379:2379"
    volumes:
      - n2:/data
  n3:
    extends:
      file: deploy/member.yml
      service: member
    environment:
      <<: *cluster
      LEASEHOLD_NAME: n3
      LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS: http://n3:2380
      LEASEHOLD_ADVERTISE_CLIENT_URLS: http://n3:2379
    ports:
      - "${LEASEHOLD_BIND:-127.0.0.1}:32379:2379"
    volumes:
      - n3:/data

  # A separate cluster with mutual TLS and auth, on the loopback ports 3379, 23379 and 33379. This service runs
  # leasectl against it as the user root: docker compose run --rm secured lease grant 10
  secured:
    extends:
      file: deploy/secured.yml
      service: client
    profiles:
      - tls
    volumes:
      - tls:/tls:ro
    depends_on:
      users:
        condition: service_completed_successfully
  users:
    extends:
      file: deploy/secured.yml
      service: users
    profiles:
      - tls
    volumes:
      - tls:/tls:ro
    depends_on:
      s1: &ready
        condition: service_healthy
      s2: *ready
      s3: *ready
  certificates:
    extends:
      file: deploy/secured.yml
      service: certificates
    profiles:
      - tls
    volumes:
      - tls:/data
  s1:
    extends:
      file: deploy/secured.yml
      service: member
    environment:
      LEASEHOLD_NAME: s1
      LEASEHOLD_CERT_FILE: /tls/s1.pem
      LEASEHOLD_KEY_FILE: /tls/s1.key
      LEASEHOLD_PEER_CERT_FILE: /tls/s1.pem
      LEASEHOLD_PEER_KEY_FILE: /tls/s1.key
      LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS: https://s1:2380
      LEASEHOLD_ADVERTISE_CLIENT_URLS: https://s1:2379
    profiles:
      - tls
    ports:
      - "${LEASEHOLD_BIND:-127.0.0.1}:3379:2379"
    volumes:
      - s1:/data
      - tls:/tls:ro
    depends_on: &certificates
      certificates:
        condition: service_completed_successfully
  s2:
    extends:
      file: deploy/secured.yml
      service: member
    environment:
      LEASEHOLD_NAME: s2
      LEASEHOLD_CERT_FILE: /tls/s2.pem
      LEASEHOLD_KEY_FILE: /tls/s2.key
      LEASEHOLD_PEER_CERT_FILE: /tls/s2.pem
      LEASEHOLD_PEER_KEY_FILE: /tls/s2.key
      LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS: https://s2:2380
      LEASEHOLD_ADVERTISE_CLIENT_URLS: https://s2:2379
    profiles:
      - tls
    ports:
      - "${LEASEHOLD_BIND:-127.0.0.1}:23379:2379"
    volumes:
      - s2:/data
      - tls:/tls:ro
    depends_on: *certificates
  s3:
    extends:
      file: deploy/secured.yml
      service: member
    environment:
      LEASEHOLD_NAME: s3
      LEASEHOLD_CERT_FILE: /tls/s3.pem
      LEASEHOLD_KEY_FILE: /tls/s3.key
      LEASEHOLD_PEER_CERT_FILE: /tls/s3.pem
      LEASEHOLD_PEER_KEY_FILE: /tls/s3.key
      LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS: https://s3:2380
      LEASEHOLD_ADVERTISE_CLIENT_URLS: https://s3:2379
    profiles:
      - tls
    ports:
      - "${LEASEHOLD_BIND:-127.0.0.1}:33379:2379"
    volumes:
      - s3:/data
      - tls:/tls:ro
    depends_on: *certificates

  prometheus:
    extends:
      file: deploy/monitoring.yml
      service: prometheus
    profiles:
      - monitoring
    volumes:
      - ./deploy/prometheus/members.3.yml:/etc/prometheus/members.yml:ro
      - prometheus:/prometheus
  grafana:
    extends:
      file: deploy/monitoring.yml
      service: grafana
    profiles:
      - monitoring

volumes:
  n1:
  n2:
  n3:
  s1:
  s2:
  s3:
  tls:
  prometheus:
