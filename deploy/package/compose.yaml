# Three members on this machine: deploy/leasehold-compose init && docker compose up -d
#
# The client ports 2379, 22379 and 32379 are published on loopback only, because the members accept any client.
x-member: &member
  image: ${LEASEHOLD_IMAGE:-leasehold:0.7.0}
  labels:
    # Compose names the volumes after the folder, so the members would start empty in a new one. leasehold-compose init
    # writes the project's name and this variable to .env.
    io.leasehold.initialized: "${LEASEHOLD_INITIALIZED:?run deploy/leasehold-compose init in this folder, so that the members find their volumes}"
  restart: unless-stopped
  # Longer than a member's timeout for transferring leadership.
  stop_grace_period: 20s
  mem_limit: 1g
  read_only: true
  tmpfs:
    - /tmp
  cap_drop:
    - ALL
  security_opt:
    - no-new-privileges:true
x-cluster: &cluster
  LEASEHOLD_INITIAL_CLUSTER: n1=http://n1:2380,n2=http://n2:2380,n3=http://n3:2380
  # leasehold-compose sets these two when it restores or recovers the cluster.
  LEASEHOLD_INITIAL_CLUSTER_TOKEN: ${LEASEHOLD_INITIAL_CLUSTER_TOKEN:-compose}
  LEASEHOLD_REPLACE_MEMBER: ${LEASEHOLD_REPLACE_MEMBER:-false}
  # By default the console is served only on loopback, which a published port does not reach.
  LEASEHOLD_OPEN_CONSOLE: "true"

services:
  n1:
    <<: *member
    environment:
      <<: *cluster
      LEASEHOLD_NAME: n1
      LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS: http://n1:2380
      LEASEHOLD_ADVERTISE_CLIENT_URLS: http://n1:2379
    ports:
      - "127.0.0.1:2379:2379"
    volumes:
      - n1:/data
  n2:
    <<: *member
    environment:
      <<: *cluster
      LEASEHOLD_NAME: n2
      LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS: http://n2:2380
      LEASEHOLD_ADVERTISE_CLIENT_URLS: http://n2:2379
    ports:
      - "127.0.0.1:22379:2379"
    volumes:
      - n2:/data
  n3:
    <<: *member
    environment:
      <<: *cluster
      LEASEHOLD_NAME: n3
      LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS: http://n3:2380
      LEASEHOLD_ADVERTISE_CLIENT_URLS: http://n3:2379
    ports:
      - "127.0.0.1:32379:2379"
    volumes:
      - n3:/data

volumes:
  n1:
  n2:
  n3:
