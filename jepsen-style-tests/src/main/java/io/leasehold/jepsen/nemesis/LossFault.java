package io.leasehold.jepsen.nemesis;

import io.leasehold.harness.Conditions;
import io.leasehold.harness.HarnessException;
import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.FaultCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a stopped member's data or corrupts one byte of it. The member rejoins with an empty
 * directory; corrupt data is moved aside first.
 */
final class LossFault implements Fault {
  /** What is lost. */
  enum Part {
    /** Everything. */
    DIRECTORY(""),
    /** A byte of the log. */
    LOG("raft/log"),
    /** A byte of a snapshot. */
    SNAPSHOT("raft/snapshot");

    private final String folder;

    Part(String folder) {
      this.folder = folder;
    }
  }

  private static final Duration READY_MAX = Duration.ofSeconds(30);

  /** How long to wait for a member with corrupt data to exit. */
  private static final Duration REFUSAL_MAX = Duration.ofSeconds(10);

  private static final String REPLACE = "--replace-member=true";

  private final Part part;
  private final Random random;
  private @Nullable String member;
  private @Nullable String done;
  private String outcome = "";

  LossFault(Part part, Random random) {
    this.part = part;
    this.random = random;
  }

  @Override
  public Set<Capability> requires() {
    return part == Part.DIRECTORY
        ? Set.of(Capability.PROCESSES, Capability.REPLACEMENT)
        : Set.of(Capability.PROCESSES, Capability.REPLACEMENT, Capability.LEASEHOLD_FILES);
  }

  @Override
  public void inject(FaultCluster cluster) {
    // Only one member may lack its data: with another one down, acknowledged writes are lost.
    if (!allServe(cluster)) {
      return;
    }
    List<String> members = cluster.members();
    String chosen = members.get(random.nextInt(members.size()));
    member = chosen;
    cluster.kill(chosen);
    if (part == Part.DIRECTORY) {
      cluster.wipe(chosen);
      done = "all its data deleted";
      cluster.start(chosen, REPLACE);
      return;
    }
    Path flipped = flip(cluster.dataDirectory(chosen).resolve(part.folder));
    if (flipped == null) {
      outcome = "; it has no " + part.folder + " yet";
    } else {
      cluster.start(chosen);
      boolean hasStopped = Conditions.until(REFUSAL_MAX, () -> !cluster.isRunning(chosen));
      outcome = hasStopped ? "; it stopped: " + cluster.lastLogLine(chosen) : "; it went on";
    }
  }

  private static boolean allServe(FaultCluster cluster) {
    return Conditions.until(
        READY_MAX,
        () -> cluster.isReady() && cluster.members().stream().allMatch(cluster::isRunning));
  }

  /** Flips one bit of the largest file; returns the file, or null when there is none. */
  private @Nullable Path flip(Path folder) {
    try {
      Path file = largest(folder);
      if (file == null) {
        return null;
      }
      try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
        long at = (long) (random.nextDouble() * content.length());
        content.seek(at);
        int old = content.read();
        content.seek(at);
        content.write(old ^ (1 << random.nextInt(Byte.SIZE)));
        content.getFD().sync();
        done = "byte " + at + " of " + content.length() + " of " + file.getFileName() + " flipped";
      }
      return file;
    } catch (IOException e) {
      throw new HarnessException("cannot flip a byte in " + folder + ": " + e.getMessage(), e);
    }
  }

  private static @Nullable Path largest(Path folder) throws IOException {
    Path found = null;
    long size = 0;
    if (Files.isDirectory(folder)) {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
          if (isContent(file) && Files.size(file) > size) {
            found = file;
            size = Files.size(file);
          }
        }
      }
    }
    return found;
  }

  /** RocksDB's info log (LOG) and options files hold none of our data. */
  private static boolean isContent(Path file) {
    String name = file.getFileName().toString();
    return name.endsWith(".log") || name.endsWith(".sst");
  }

  @Override
  public void heal(FaultCluster cluster) {
    String hit = member;
    if (hit == null) {
      return;
    }
    if (part != Part.DIRECTORY && done != null) {
      // Corruption may surface late, so the member starts empty in any case.
      cluster.kill(hit);
      cluster.setAside(hit);
    }
    if (!cluster.isRunning(hit)) {
      if (done == null) {
        cluster.start(hit);
      } else {
        cluster.start(hit, REPLACE);
      }
    }
  }

  @Override
  public boolean hasHappened() {
    return done != null;
  }

  @Override
  public Set<String> members() {
    String hit = member;
    return hit == null ? Set.of() : Set.of(hit);
  }

  @Override
  public String describe() {
    return (member == null ? "nobody" : member)
        + ": "
        + (done == null ? "nothing lost" : done)
        + outcome;
  }
}
