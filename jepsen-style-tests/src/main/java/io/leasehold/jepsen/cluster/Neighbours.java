package io.leasehold.jepsen.cluster;

import io.leasehold.harness.Backend;
import io.leasehold.harness.Cluster;
import io.leasehold.harness.Machine;
import io.leasehold.harness.MemberProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Runs a second cluster with the token, names and URLs of another, and so with its ID. It has one
 * added member.
 */
public final class Neighbours extends Cluster<MemberProcess> {
  /** Starts the members, and waits until all vote. */
  public void startBeside(Testbed<?> ours) {
    MemberProcess model = ours.member(0);
    Path home = model.log().resolveSibling("neighbours-" + System.nanoTime());
    Backend nextDoor =
        Backend.processes(
            ServerProgram.LEASEHOLD.command(ours.classesFirst(), null),
            Map.of(
                "LD_PRELOAD",
                ours.shim(model).library().toString(),
                "JEPSEN_NEXT_DOOR",
                "1",
                "JEPSEN_SIMULATE",
                "1"));
    ours.initialMembers()
        .forEach(
            (name, machine) ->
                include(new MemberProcess(nextDoor, beside(name, machine), home), null, List.of()));
    nameInitialMembers(model.setting("--initial-cluster-token"));
    startAndAwait(members());
    Machine further = Machine.onFreePorts(model.machine().peer().host(), 1).get(0);
    MemberProcess added = new MemberProcess(nextDoor, beside("added", further), home);
    include(added, null, List.of());
    added.set("--initial-cluster", list(members()));
    new MemberChanges(this).add(added);
  }

  /** Returns a machine that advertises the same peer URL, and listens where the shim leads that. */
  private static Machine beside(String name, Machine ours) {
    Machine own =
        Machine.at(name, ours.peer().host().replaceFirst("1$", "2"), ours.client().port());
    return new Machine(name, own.client(), ours.peer(), own.metrics(), own.client(), own.peer());
  }

  /** Up to five JVMs start beside a cluster under load, and no promise depends on how soon. */
  @Override
  protected Duration startMax() {
    return Duration.ofMinutes(5);
  }
}
