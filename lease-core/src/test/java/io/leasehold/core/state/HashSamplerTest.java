package io.leasehold.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Command;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.MemoryKeyStore;
import io.leasehold.core.lessor.LessorListener;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HashSamplerTest {
  private static final class Member {
    final LeaseStateMachine machine;
    final HashSampler sampler;
    long index;

    Member(MemoryStore store) {
      machine =
          new LeaseStateMachine(store, new MemoryKeyStore(), LessorListener.NONE, KeyListener.NONE);
      machine.reload();
      sampler = new HashSampler(machine, 0);
    }

    HashSamples apply(Command command) {
      machine.apply(1, command);
      sampler.applied(++index);
      return sampler.samples();
    }

    HashSamples grant(long leaseId) {
      return apply(new Command.Grant(leaseId, 60_000));
    }
  }

  private static Member memberOf(long incarnation) {
    Member member = new Member(new MemoryStore());
    member.apply(new Command.BindIncarnation(incarnation));
    return member;
  }

  @Test
  void membersShareARecentIndexAtAnyLag() {
    Member member = memberOf(7);
    List<HashSamples> history = new ArrayList<>(List.of(member.sampler.samples()));
    for (int lease = 1; lease < 600; lease++) {
      history.add(member.grant(lease));
    }
    for (int index = 1; index <= 520; index++) {
      for (int lag = 0; 8 * lag < index; lag++) {
        HashSamples.Pair pair =
            history.get(index - 1).latestCommon(history.get(index - 1 + lag)).orElseThrow();
        assertThat(pair.differs()).isFalse();
        assertThat(pair.index()).isGreaterThanOrEqualTo(index - 8L * lag);
      }
    }
  }

  @Test
  void differenceInTheLastEntryIsFound() {
    assertThat(memberOf(7).grant(1).latestCommon(memberOf(7).grant(2)).orElseThrow().differs())
        .isTrue();
  }

  @Test
  void otherIncarnationsAndUnboundOnesAreNotCompared() {
    assertThat(memberOf(7).grant(1).latestCommon(memberOf(8).grant(2))).isEmpty();
    assertThat(new Member(new MemoryStore()).grant(1).byIndex()).isEmpty();
  }

  @Test
  void restoredStateIsSampledOnceTheRestoreIsComplete() {
    MemoryStore store = new MemoryStore();
    store.restored(new RestoreMarker(1, 0));
    Member member = new Member(store);
    assertThat(member.apply(new Command.BindIncarnation(7)).byIndex()).isEmpty();
    assertThat(member.apply(new Command.CompleteRestore(100)).byIndex()).containsOnlyKeys(2L);
  }

  @Test
  void startAndSnapshotLeaveOnlyTheLoadedState() {
    Member member = memberOf(7);
    member.sampler.reloaded(40);
    assertThat(member.sampler.samples().byIndex()).containsOnlyKeys(40L);
    assertThat(new HashSampler(member.machine, 40).samples()).isEqualTo(member.sampler.samples());
  }
}
