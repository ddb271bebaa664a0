package io.leasehold.bench.cluster;

import io.leasehold.harness.Cluster;
import io.leasehold.harness.LoopDisk;
import io.leasehold.harness.MemberProcess;
import java.nio.file.Path;

/** Selects where benchmarked members keep their data. */
public enum MemberDisks {
  /** All members share the file system of the temporary directory. */
  SHARED,
  /** Each member has a journalled ext4 on a loop device. */
  JOURNALLED;

  private static final int MEBIBYTES = 4096;

  /** Throws if this machine cannot provide such disks. */
  public void check() {
    String reason = this == JOURNALLED ? LoopDisk.reasonUnmountable() : null;
    if (reason != null) {
      throw new BenchException("cannot measure on journalled disks: " + reason);
    }
  }

  /** Gives each member its disk before it starts. The cluster unmounts the disks when it closes. */
  void provide(Cluster<?> cluster, Path home) {
    if (this == SHARED) {
      return;
    }
    try {
      check();
      LoopDisk.removeLeftovers();
      for (MemberProcess member : cluster.members()) {
        LoopDisk disk = cluster.own(LoopDisk.make(home, member.name(), MEBIBYTES));
        member.useData(disk.directory().resolve("data"));
      }
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
  }
}
