# The shared member definition that docker-compose.yml and docker-compose.5.yml extend.
services:
  member:
    image: ${LEASEHOLD_IMAGE:-leasehold:local}
    # The building member provides the image.
    pull_policy: never
    environment:
      # A restore sets a new one in .env; see docs/run/compose.md.
      LEASEHOLD_INITIAL_CLUSTER_TOKEN: ${LEASEHOLD_INITIAL_CLUSTER_TOKEN:-compose}
      # A published port does not arrive on the container's loopback.
      LEASEHOLD_OPEN_CONSOLE: "true"
      # Set to true for one start of a member that has lost its volume; see docs/run/members.md.
      LEASEHOLD_REPLACE_MEMBER: ${LEASEHOLD_REPLACE_MEMBER:-false}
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
  # One service of a cluster builds the image. Compose labels it with that service's name, so several would race for its
  # tag, and each change of the winner would restart all members.
  building-member:
    extends:
      service: member
    pull_policy: if_not_present
    build:
      context: ..
      dockerfile: deploy/Dockerfile
      args:
        BUILD_IMAGE: ${LEASEHOLD_BUILD_IMAGE:-eclipse-temurin:25-jdk}
        RUNTIME_IMAGE: ${LEASEHOLD_RUNTIME_IMAGE:-eclipse-temurin:25-jre}
        MAVEN_ARGS: ${LEASEHOLD_MAVEN_ARGS:-}
