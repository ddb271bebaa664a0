package io.leasehold.bench.measure;

import io.leasehold.harness.HostPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Describes the file system of a directory, since a journal changes what a sync costs. */
public final class DiskInfo {
  private DiskInfo() {}

  /** Returns a phrase such as "ext4 with a journal, on a loop device". */
  public static String describe(Path directory) {
    List<String> mounts =
        HostPrograms.run("findmnt", "-nro", "FSTYPE,MAJ:MIN", "--target", directory.toString())
            .lines()
            .toList();
    // The last mount hides earlier ones at the same path.
    String[] fields = mounts.get(mounts.size() - 1).split(" ", -1);
    return describe(fields[0], fields[1], Path.of("/sys"));
  }

  static String describe(String type, String deviceNumber, Path sys) {
    if (!type.equals("ext4")) {
      return type;
    }
    try {
      String device =
          sys.resolve("dev/block/" + deviceNumber).toRealPath().getFileName().toString();
      String journal = Files.readString(sys.resolve("fs/ext4/" + device + "/journal_task"));
      return (journal.startsWith("<none>") ? "ext4 without a journal" : "ext4 with a journal")
          + (device.startsWith("loop") ? ", on a loop device" : "");
    } catch (IOException e) {
      return "ext4, journal unknown";
    }
  }
}
