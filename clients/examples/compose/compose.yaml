# A service in a compose project of its own that uses the compose cluster; see docs/run/compose.md.
services:
  app:
    # Replace these two lines with your own service.
    image: ${LEASEHOLD_IMAGE:-leasehold:local}
    entrypoint: [leasectl, lock, nightly, --wait=1m, --, echo, This service holds the lock.]
    environment:
      LEASEHOLD_ENDPOINTS: n1:2379,n2:2379,n3:2379
    networks: [default, leasehold]

networks:
  leasehold:
    external: true
    name: ${LEASEHOLD_NETWORK:?run leasehold-compose network in the folder of the cluster, and add its line to .env}
