# What the examples have in common; compose.yml extends it. Not started with the cluster, only by run.
services:
  example:
    image: ${LEASEHOLD_EXAMPLES_IMAGE:-leasehold-examples:local}
    build:
      context: ../../..
      dockerfile: clients/examples/java/Dockerfile
      args:
        BUILD_IMAGE: ${LEASEHOLD_BUILD_IMAGE:-eclipse-temurin:25-jdk-noble}
        RUNTIME_IMAGE: ${LEASEHOLD_RUNTIME_IMAGE:-eclipse-temurin:25-jre-noble}
        MAVEN_ARGS: ${LEASEHOLD_MAVEN_ARGS:-}
    environment:
      LEASEHOLD_ENDPOINTS: n1:2379,n2:2379,n3:2379
    profiles:
      - examples
