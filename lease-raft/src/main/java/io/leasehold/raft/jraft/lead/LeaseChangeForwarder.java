package io.leasehold.raft.jraft.lead;

import io.leasehold.core.lease.Lease;
import io.leasehold.core.lessor.Lessor;
import io.leasehold.core.state.LeaseChangeListener;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Forwards applied lease changes to the current lessor, if there is one. Apply thread. */
public final class LeaseChangeForwarder implements LeaseChangeListener {
  private @Nullable Lessor lessor;

  void forwardTo(@Nullable Lessor current) {
    lessor = current;
  }

  @Override
  public void granted(Lease granted) {
    if (lessor != null) {
      lessor.granted(granted);
    }
  }

  @Override
  public void revoked(List<Lease> ended) {
    if (lessor != null) {
      lessor.revoked(ended);
    }
  }

  @Override
  public void checkpointed(List<Lease> changed) {
    if (lessor != null) {
      lessor.checkpointed(changed);
    }
  }
}
