package io.leasehold.core.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClusterVersionTest {
  @Test
  void onlyMembersThatUnderstandTheRequiredVersionTakePart() {
    assertThat(ClusterVersion.objection("n3", 5, ClusterVersion.NONE)).isNull();
    assertThat(ClusterVersion.objection("n3", 6, 5)).isNull();
    assertThat(ClusterVersion.objection("n3", 5, 6)).contains("cluster version 6:");
    assertThat(ClusterVersion.objection("n3", 4, ClusterVersion.FIRST))
        .isEqualTo(
            "member n3 runs an earlier release, which does not understand cluster version 5:"
                + " stop all members of that release, and start them with this one; their data"
                + " stay as they are");
  }
}
