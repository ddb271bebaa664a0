# Five members on this machine: docker compose -f deploy/docker-compose.5.yml up --build -d
#
# The three members of docker-compose.yml, plus two more with the client ports 42379 and 52379.

x-cluster: &cluster
  LEASEHOLD_INITIAL_CLUSTER: n1=http://n1:2380,n2=http://n2:2380,n3=http://n3:2380,n4=http://n4:2380,n5=http://n5:2380

services:
  n1:
    extends:
      file: ../docker-compose.yml
      service: n1
    environment: *cluster
  n2:
    extends:
      file: ../docker-compose.yml
      service: n2
    environment: *cluster
  n3:
    extends:
      file: ../docker-compose.yml
      service: n3
    environment: *cluster
  n4:
    extends:
      file: member.yml
      service: member
    environment:
      <<: *cluster
      LEASEHOLD_NAME: n4
      LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS: http://n4:2380
      LEASEHOLD_ADVERTISE_CLIENT_URLS: http://n4:2379
    ports:
      - "${LEASEHOLD_BIND:-127.0.0.1}:42379:2379"
    volumes:
      - n4:/data
  n5:
    extends:
      file: member.yml
      service: member
    environment:
      <<: *cluster
      LEASEHOLD_NAME: n5
      LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS: http://n5:2380
      LEASEHOLD_ADVERTISE_CLIENT_URLS: http://n5:2379
    ports:
      - "${LEASEHOLD_BIND:-127.0.0.1}:52379:2379"
    volumes:
      - n5:/data

  prometheus:
    extends:
      file: monitoring.yml
      service: prometheus
    profiles:
      - monitoring
    volumes:
      - ./prometheus/members.5.yml:/etc/prometheus/members.yml:ro
      - prometheus:/prometheus
  grafana:
    extends:
      file: monitoring.yml
      service: grafana
    profiles:
      - monitoring

volumes:
  n1:
  n2:
  n3:
  n4:
  n5:
  prometheus:
