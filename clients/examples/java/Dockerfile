# The examples' image, built from the repository's root; the arguments are those of deploy/Dockerfile.
ARG BUILD_IMAGE=eclipse-temurin:25-jdk-noble
ARG RUNTIME_IMAGE=eclipse-temurin:25-jre-noble

FROM ${BUILD_IMAGE} AS build
ARG MAVEN_ARGS=
COPY . /src
WORKDIR /src
RUN ./mvnw $MAVEN_ARGS -B -q -P '!static-analysis' -DskipTests -Denforcer.skip=true \
    -Dforbiddenapis.skip=true -pl :examples -am package

FROM ${RUNTIME_IMAGE}
COPY --from=build /src/clients/examples/java/target/lib /opt/examples/lib
COPY --from=build /src/clients/examples/java/target/classes /opt/examples/classes
USER 65532:65532
ENTRYPOINT ["java", "-Xmx64m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", "/opt/examples/classes:/opt/examples/lib/*"]
