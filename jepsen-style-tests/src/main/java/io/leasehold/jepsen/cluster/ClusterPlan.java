package io.leasehold.jepsen.cluster;

import io.leasehold.jepsen.trace.Sizes;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Specifies the cluster that a fault run creates.
 *
 * @param home directory of this cluster alone; made when it does not exist
 * @param size number of members
 * @param spares number of spare members, for faults that add members
 * @param flags further flags for every member
 * @param classesFirst directories of classes that precede the program's own on the class path; etcd
 *     has none
 * @param diskMebibytes size of the disk that each member gets for itself; 0 for a directory
 * @param hooks fault injection hooks for clocks, syncs and packets
 * @param hasTls whether members use mutual TLS and check permissions
 * @param sizes of heaps, and of disks where the machine has loop devices; null without large values
 */
@RecordBuilder
public record ClusterPlan(
    Path home,
    ServerProgram target,
    int size,
    int spares,
    List<String> flags,
    List<Path> classesFirst,
    int diskMebibytes,
    FaultHooks hooks,
    boolean hasTls,
    @Nullable Sizes sizes)
    implements ClusterPlanBuilder.With {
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
    classesFirst = List.copyOf(classesFirst);
  }

  /** Returns a default three-member plan with extra flags. */
  public static ClusterPlan of(Path home, ServerProgram target, String... flags) {
    return new ClusterPlan(
        home, target, 3, 0, List.of(flags), List.of(), 0, FaultHooks.NONE, false, null);
  }
}
