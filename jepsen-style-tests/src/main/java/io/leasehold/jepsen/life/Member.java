package io.leasehold.jepsen.life;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Holds what the operator knows of one member: its settings, its data and its process. */
final class Member {
  final String name;
  Machine machine;
  Path data;
  String initialCluster = "";
  String token;
  boolean isExisting;
  boolean replaces;
  boolean isFormerRelease;
  boolean votes;
  boolean wasOnlyVoter;

  /** Whether its data are from a mistake, so that the recorded clients must not reach it. */
  boolean isStray;

  /** Whether it has a reason to stop by itself. */
  boolean mayExit;

  /** Null while the operator or a fault keeps it down. */
  @Nullable Program program;

  Member(String name, Machine machine, Path data, String token) {
    this.name = name;
    this.machine = machine;
    this.data = data;
    this.token = token;
  }

  /** Returns a stray with this member's name and settings. */
  Member twin(Machine on, Path otherData) {
    Member twin = new Member(name, on, otherData, token);
    twin.initialCluster = initialCluster;
    twin.isExisting = isExisting;
    twin.isStray = true;
    twin.mayExit = true;
    return twin;
  }

  boolean isRunning() {
    return program != null && !program.exit().isDone();
  }

  /** Returns whether it has stopped by itself without a reason. */
  boolean hasFailed() {
    return program != null && !isRunning() && !mayExit;
  }

  /** Returns whether its settings name another member at that member's present address. */
  boolean lists(Member other) {
    return List.of(initialCluster.split(",")).contains(list(List.of(other)));
  }

  /** The file whose existence makes the syncs of this member hang. */
  Path hangMarker() {
    return Path.of(data + ".hang");
  }

  /** The file whose existence makes the syncs of this member fail. */
  Path failMarker() {
    return Path.of(data + ".fail");
  }

  /** Returns its flags, apart from those that decide on a replacement. */
  List<String> flags() {
    return List.of(
        "--name=" + name,
        "--data-dir=" + data,
        "--listen-peer-urls=" + machine.peerListener().url(),
        "--initial-advertise-peer-urls=" + machine.peer().url(),
        "--listen-client-urls=" + machine.clientListener().url(),
        "--advertise-client-urls=" + machine.client().url(),
        "--listen-metrics-urls=",
        "--initial-cluster=" + initialCluster,
        "--initial-cluster-token=" + token,
        "--initial-cluster-state=" + (isExisting ? "existing" : "new"));
  }

  /** Returns the value of {@code initial-cluster} that lists these members. */
  static String list(List<Member> members) {
    return members.stream()
        .map(member -> member.name + "=" + member.machine.peer().url())
        .collect(Collectors.joining(","));
  }

  @Override
  public String toString() {
    return name;
  }
}
