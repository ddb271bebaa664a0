package io.leasehold.core.lessor;

import io.leasehold.core.lease.Lease;
import io.leasehold.core.state.LeaseChangeListener;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes changes of leases on to the current lessor, if there is one. */
public record LessorListener(Supplier<@Nullable Lessor> current) implements LeaseChangeListener {
  /** Ignores all changes, as a follower does. */
  public static final LeaseChangeListener NONE = new LessorListener(() -> null);

  @Override
  public void granted(Lease lease) {
    pass(lessor -> lessor.granted(lease));
  }

  @Override
  public void revoked(List<Lease> leases) {
    pass(lessor -> lessor.revoked(leases));
  }

  @Override
  public void checkpointed(List<Lease> leases) {
    pass(lessor -> lessor.checkpointed(leases));
  }

  private void pass(Consumer<Lessor> change) {
    Lessor lessor = current.get();
    if (lessor != null) {
      change.accept(lessor);
    }
  }
}
