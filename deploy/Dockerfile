# A member's image. Built from the repository's root:
#
#   docker build -f deploy/Dockerfile -t leasehold:local .
#
# Networks without a registry give base images of their own: see deploy/base-image. It keeps to what the engine's older
# builder knows too, so there are no cache mounts.
#
# BUILD_IMAGE    a JDK 17 or newer; Maven is fetched unless it is on PATH
# RUNTIME_IMAGE  a Java run-time environment of 17 or newer, with bash, and java on PATH. The same feature version and
#                vendor as the members' JVM, since the CDS or AOT cache is made on it
# MAVEN_ARGS     further arguments for Maven, such as -o or -s FILE
#
# The tags name Ubuntu 24.04, because a tag without a release moves to each new Ubuntu, with other programs in it.
ARG BUILD_IMAGE=eclipse-temurin:25-jdk-noble
ARG RUNTIME_IMAGE=eclipse-temurin:25-jre-noble

# Parts what decides which files Maven fetches from the sources, whatever modules there are: a change of the sources alone
# leaves the layer with the fetched files as it was, a change of documents or of tests all layers.
FROM ${BUILD_IMAGE} AS sources
COPY . /all
RUN mkdir /poms /sources && cd /all \
 && tar -cf - LICENSE mvnw leasectl leasehold* .mvn tools deploy/scripts deploy/leasehold-restart deploy/package/src/layout \
    deploy/package/src/OnePlatform.java libs/api/src libs/raft-proto/src lease-server/src/main/routes $(find . -name pom.xml) | tar -xf - -C /poms \
 && tar -cf - */src/main libs/*/src/main clients/*/src/main | tar -xf - -C /sources

FROM ${BUILD_IMAGE} AS build
ARG MAVEN_ARGS=
# What is checked is ./mvnw verify's business; here only what runs is wanted.
ENV PACKAGE="-B -q -P !static-analysis -Dmaven.test.skip -Denforcer.skip -Dforbiddenapis.skip -Dmaven.deploy.skip -pl :lease-server,:lease-launcher,:lease-cli -am package"
COPY --from=sources /poms /src
WORKDIR /src
RUN ./mvnw $MAVEN_ARGS $PACKAGE
COPY --from=sources /sources /src
RUN ./mvnw $MAVEN_ARGS $PACKAGE
COPY deploy/image /src/deploy/image
RUN deploy/package/src/layout /src /tree && deploy/image/layout /tree /image

# Runs members as the image will, and keeps what the JVM learned from it.
FROM ${RUNTIME_IMAGE} AS trained
COPY --from=build /image/libraries /opt/leasehold
COPY --from=build /image/application /opt/leasehold
COPY --from=build /image/training /training
# Of the memory that the container may use the heap gets four parts in ten; the network's buffers are allowed as much
# again by the JVM, and RocksDB, which is bounded by itself, and the JVM's own share the rest. The JVM would choose
# another collector than G1 on a small machine. Naming G1 would keep JDK_JAVA_OPTIONS from choosing one.
# The cache is optional. A training that fails or hangs has already written a jvm.args that works without it.
RUN timeout 600 /training/train-start /opt/leasehold "/training/*:/opt/leasehold/cli/*" /opt/leasehold 3 2379 \
    -XX:MaxRAMPercentage=40 -XX:+AlwaysActAsServerClassMachine \
 || { echo "Warning: the JVM's cache could not be trained, so members will start more slowly." \
      && rm -f /opt/leasehold/start.archive* && grep -qx -e -cp /opt/leasehold/jvm.args; }
RUN mkdir /start && cd /opt/leasehold && cp -p jvm.args /start && { [ ! -e start.archive ] || cp -p start.archive /start; }
RUN mkdir /opt/leasehold/leasectl \
 && sh /training/prepare-leasectl "$(command -v java)" /opt/leasehold/leasectl \
    "$(sed 's|^|/opt/leasehold/|' /opt/leasehold/cli/class-path | paste -s -d : -)"

FROM ${RUNTIME_IMAGE}
LABEL org.opencontainers.image.title="leasehold" \
      org.opencontainers.image.description="Replicated leases that speak the etcd v3 API"
# From what seldom changes to what always does.
COPY --from=build /image/libraries /opt/leasehold
COPY --chown=65532:65532 --from=build /image/data /data
COPY --from=build /image/application /opt/leasehold
COPY --from=trained /start /opt/leasehold
COPY --from=trained /opt/leasehold/leasectl /opt/leasehold/leasectl

# JRaft takes SIGUSR2, which the JVM would use itself; glibc's pools, one a thread, would count against the memory limit.
# A member alone needs no settings; one of a cluster is given the address by which the others find it. Every other
# setting, etcd's variables included, wins over these defaults.
ENV PATH=/opt/leasehold/bin:$PATH \
    _JAVA_SR_SIGNUM=16 \
    MALLOC_ARENA_MAX=2 \
    LEASEHOLD_DEFAULT_DATA_DIR=/data/member \
    LEASEHOLD_DEFAULT_LISTEN_CLIENT_URLS=http://0.0.0.0:2379 \
    LEASEHOLD_DEFAULT_LISTEN_PEER_URLS=http://0.0.0.0:2380 \
    LEASEHOLD_DEFAULT_INITIAL_ADVERTISE_PEER_URLS=http://localhost:2380 \
    LEASEHOLD_DEFAULT_LISTEN_METRICS_URLS=http://0.0.0.0:2381 \
    LEASEHOLD_DEFAULT_LOG_FORMAT=json
USER 65532:65532
WORKDIR /data
VOLUME /data
EXPOSE 2379 2380 2381
# A leader transfers its leadership first, which takes up to 15 s: stop with a grace period of 20 s or more.
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=5s --timeout=4s --start-period=60s --retries=3 CMD ["/opt/leasehold/bin/health"]
ENTRYPOINT ["java", "@/opt/leasehold/jvm.args", "io.leasehold.server.Main"]
