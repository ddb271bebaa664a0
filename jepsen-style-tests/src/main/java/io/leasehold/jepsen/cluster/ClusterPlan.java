package io.leasehold.jepsen.cluster;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Specifies the cluster to create.
 *
 * @param home directory of this cluster alone; made when it does not exist
 * @param size number of members
 * @param spares number of spare members, for faults that add members
 * @param flags further flags for every member
 * @param jvmOptions further options for the members' JVMs; etcd has none
 * @param environment further variables for every member
 * @param classesFirst directories of classes that precede the program's own on the class path; etcd
 *     has none
 * @param diskMebibytes size of the disk that each member gets for itself; 0 for a directory
 * @param tampering fault injection hooks for clocks, syncs and packets
 * @param isClosed whether members use mutual TLS and check permissions
 */
public record ClusterPlan(
    Path home,
    ServerProgram target,
    int size,
    int spares,
    List<String> flags,
    List<String> jvmOptions,
    Map<String, String> environment,
    List<Path> classesFirst,
    int diskMebibytes,
    Tampering tampering,
    boolean isClosed) {
  private static final int SIZE_MAX = 9;

  public ClusterPlan {
    if (size < 1 || size > SIZE_MAX) {
      throw new IllegalArgumentException("size " + size + ": choose one from 1 to " + SIZE_MAX);
    }
    if (diskMebibytes < 0) {
      throw new IllegalArgumentException("diskMebibytes " + diskMebibytes + ": is negative");
    }
    home = home.toAbsolutePath();
    flags = List.copyOf(flags);
    jvmOptions = List.copyOf(jvmOptions);
    environment = Map.copyOf(environment);
    classesFirst = List.copyOf(classesFirst);
  }

  /** Returns a default three-member plan with extra flags. */
  public static ClusterPlan of(Path home, ServerProgram target, String... flags) {
    return new ClusterPlan(
        home,
        target,
        3,
        0,
        List.of(flags),
        List.of(),
        Map.of(),
        List.of(),
        0,
        Tampering.NONE,
        false);
  }

  public ClusterPlan withSize(int members) {
    return new ClusterPlan(
        home,
        target,
        members,
        spares,
        flags,
        jvmOptions,
        environment,
        classesFirst,
        diskMebibytes,
        tampering,
        isClosed);
  }

  public ClusterPlan withSpares(int members) {
    return new ClusterPlan(
        home,
        target,
        size,
        members,
        flags,
        jvmOptions,
        environment,
        classesFirst,
        diskMebibytes,
        tampering,
        isClosed);
  }

  public ClusterPlan withJvmOptions(List<String> options) {
    return new ClusterPlan(
        home,
        target,
        size,
        spares,
        flags,
        options,
        environment,
        classesFirst,
        diskMebibytes,
        tampering,
        isClosed);
  }

  public ClusterPlan withEnvironment(Map<String, String> variables) {
    return new ClusterPlan(
        home,
        target,
        size,
        spares,
        flags,
        jvmOptions,
        variables,
        classesFirst,
        diskMebibytes,
        tampering,
        isClosed);
  }

  public ClusterPlan withClassesFirst(List<Path> directories) {
    return new ClusterPlan(
        home,
        target,
        size,
        spares,
        flags,
        jvmOptions,
        environment,
        directories,
        diskMebibytes,
        tampering,
        isClosed);
  }

  public ClusterPlan withDisks(int mebibytes) {
    return new ClusterPlan(
        home,
        target,
        size,
        spares,
        flags,
        jvmOptions,
        environment,
        classesFirst,
        mebibytes,
        tampering,
        isClosed);
  }

  public ClusterPlan withTampering(Tampering other) {
    return new ClusterPlan(
        home,
        target,
        size,
        spares,
        flags,
        jvmOptions,
        environment,
        classesFirst,
        diskMebibytes,
        other,
        isClosed);
  }

  /** Returns a copy with mutual TLS and auth enabled, if requested. */
  public ClusterPlan withClosedAccess(boolean closed) {
    return new ClusterPlan(
        home,
        target,
        size,
        spares,
        flags,
        jvmOptions,
        environment,
        classesFirst,
        diskMebibytes,
        tampering,
        closed);
  }
}
