package io.leasehold.server.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.Leadership;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeadershipNotifierTest {
  private static final Leadership NO_LEADER = new Leadership(1, null, false);
  private static final Leadership OTHER = new Leadership(2, "n2", false);

  private final List<Leadership> notified = new ArrayList<>();
  private final List<String> ready = new ArrayList<>();
  private Leadership leadership = NO_LEADER;
  private final LeadershipNotifier notifier =
      new LeadershipNotifier(() -> leadership, List.of(notified::add));

  @Test
  void readinessWaitsForOpenPortsEvenIfALeaderIsKnown() {
    leadership = OTHER;
    notifier.changed();
    assertThat(notified).containsExactly(OTHER);
    assertThat(ready).isEmpty();
    notifier.serves(ready::add);
    assertThat(ready).containsExactly("n2");
  }

  @Test
  void readinessIsSignalledOnceAfterALeaderIsFound() {
    notifier.serves(ready::add);
    assertThat(ready).isEmpty();
    leadership = OTHER;
    notifier.changed();
    leadership = NO_LEADER;
    notifier.changed();
    leadership = OTHER;
    notifier.changed();
    assertThat(ready).containsExactly("n2");
  }

  @Test
  void lateNotificationCarriesTheCurrentLeadership() {
    leadership = OTHER;
    notifier.changed();
    notifier.changed();
    assertThat(notified).containsExactly(OTHER, OTHER);
  }
}
