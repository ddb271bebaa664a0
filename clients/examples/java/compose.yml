# The examples inside of a compose cluster's network, beside docker-compose.yml:
#
#   docker compose -f docker-compose.yml -f clients/examples/java/compose.yml run --rm service|worker|job|queues
services:
  service:
    extends:
      file: clients/examples/java/example.yml
      service: example
    command: ["io.leasehold.examples.RegisteredService"]
  worker:
    extends:
      file: clients/examples/java/example.yml
      service: example
    command: ["io.leasehold.examples.ElectedWorker"]
  job:
    extends:
      file: clients/examples/java/example.yml
      service: example
    command: ["io.leasehold.examples.LockedJob"]
  queues:
    extends:
      file: clients/examples/java/example.yml
      service: example
    command: ["io.leasehold.examples.QueueWorker"]
