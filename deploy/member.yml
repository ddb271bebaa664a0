# The shared member definition that docker-compose.yml and docker-compose.5.yml extend.
services:
  member:
    image: ${LEASEHOLD_IMAGE:-leasehold:local}
    # The image is built locally, by the service that extends building-member.
    pull_policy: never
    environment:
      # A restore writes a new token to .env; see docs/run/compose.md.
      LEASEHOLD_INITIAL_CLUSTER_TOKEN: ${LEASEHOLD_INITIAL_CLUSTER_TOKEN:-compose}
      # By default the console is served only on loopback, which a published port does not reach.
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
  # Only one service builds the image, because Compose labels it with the service's name. Several services would build
  # different images under one tag, and all members would restart whenever the tag moved.
  building-member:
    extends:
      service: member
    pull_policy: if_not_present
    build:
      context: ..
      dockerfile: deploy/Dockerfile
      args:
        BUILD_IMAGE: ${LEASEHOLD_BUILD_IMAGE:-eclipse-temurin:25-jdk-noble}
        RUNTIME_IMAGE: ${LEASEHOLD_RUNTIME_IMAGE:-eclipse-temurin:25-jre-noble}
        MAVEN_ARGS: ${LEASEHOLD_MAVEN_ARGS:-}
