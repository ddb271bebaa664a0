package io.leasehold.bench.wide;

import java.util.Locale;

/** Lists Leasehold's interfaces, and the peers that are measured beside them. */
enum Client {
  JAVA("Java", Kind.LIBRARY),
  SPRING("`@Locked`", Kind.LIBRARY),
  THREADS("Python, threads", Kind.LIBRARY),
  ASYNCIO("Python, asyncio", Kind.LIBRARY),
  NODE("Node", Kind.LIBRARY),
  CURATOR("Curator", Kind.PEER_LIBRARY),
  REDIS_PY("redis-py", Kind.PEER_LIBRARY),
  KAZOO("kazoo", Kind.PEER_LIBRARY),
  REDLOCK("redlock", Kind.PEER_LIBRARY),
  LEASECTL("leasectl", Kind.TOOL),
  ETCDCTL("etcdctl, etcdutl", Kind.TOOL),
  GATEWAY("gateway", Kind.TOOL),
  CONSOLE("console", Kind.TOOL);

  enum Kind {
    LIBRARY,
    /** A library for another server. */
    PEER_LIBRARY,
    /** A program or an HTTP interface, which keeps no state between calls. */
    TOOL
  }

  private final String heading;
  private final Kind kind;

  Client(String heading, Kind kind) {
    this.heading = heading;
    this.kind = kind;
  }

  String heading() {
    return heading;
  }

  Kind kind() {
    return kind;
  }

  /** Returns its name on the command line. */
  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
