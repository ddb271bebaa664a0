package io.leasehold.raft.jraft.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.PeerId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderWatchdogTest implements LeaderWatchdog.Engine {
  private static final PeerId OTHER = new PeerId("other", 1);

  private final LeaderWatchdog watchdog = new LeaderWatchdog(this);
  private final List<String> done = new ArrayList<>();
  private boolean isLeader = true;
  private boolean isStalled;
  private boolean isWaiting;
  private long progress;
  private boolean waitsForDisks;
  private long durableOfMajority = 5;
  private List<PeerId> silent = List.of();

  private void elections(double count) {
    for (int i = 0; i < count * LeaderWatchdog.CHECKS_PER_ELECTION; i++) {
      watchdog.check();
    }
  }

  @Test
  void busyLeaderStays() {
    isWaiting = true;
    for (progress = 1; progress < 10; progress++) {
      elections(2);
    }
    assertThat(done).isEmpty();
  }

  @Test
  void leaderWithAStuckCommitIndexStepsDownWithBackoff() {
    isWaiting = true;
    elections(3);
    assertThat(done).containsExactly("step down");
    elections(5);
    assertThat(done).hasSize(1);
    elections(1);
    assertThat(done).hasSize(2);
  }

  @Test
  void leaderTransfersToFollowersThatStaySilentForLong() {
    silent = List.of(OTHER);
    elections(1);
    silent = List.of();
    elections(0.25);
    silent = List.of(OTHER);
    elections(1);
    assertThat(done).isEmpty();
    elections(0.5);
    assertThat(done).containsExactly("transfer to [other:1]");
  }

  @Test
  void leaderStaysWhileEntriesWaitForDisksOrAllMembersAreStalled() {
    isWaiting = true;
    waitsForDisks = true;
    elections(30);
    waitsForDisks = false;
    isStalled = true;
    elections(30);
    durableOfMajority = lastIndex();
    elections(1);
    isStalled = false;
    elections(1);
    assertThat(done).isEmpty();
  }

  @Test
  void stalledLeaderYieldsOnceToAMajorityThatIsAheadAndFollowerOnlyPings() {
    durableOfMajority = durableIndex() + 1;
    elections(3);
    assertThat(done).isEmpty();
    isStalled = true;
    elections(30);
    isLeader = false;
    watchdog.check();
    assertThat(done).containsExactly("yield", "ping");
  }

  @Override
  public long lastIndex() {
    return 9;
  }

  @Override
  public long durableIndex() {
    return 5;
  }

  @Override
  public long durableIndexOfMajority() {
    return durableOfMajority;
  }

  @Override
  public boolean waitsForDisks() {
    return waitsForDisks;
  }

  @Override
  public void yieldToMajority() {
    done.add("yield");
  }

  @Override
  public boolean isLeader() {
    return isLeader;
  }

  @Override
  public void pingLeader() {
    done.add("ping");
  }

  @Override
  public List<PeerId> silentMajority() {
    return silent;
  }

  @Override
  public boolean isStalled() {
    return isStalled;
  }

  @Override
  public boolean hasUncommittedEntries() {
    return isWaiting;
  }

  @Override
  public long progress() {
    return progress;
  }

  @Override
  public void transferLeadership(List<PeerId> candidates) {
    done.add("transfer to " + candidates);
  }

  @Override
  public void stepDown() {
    done.add("step down");
  }
}
