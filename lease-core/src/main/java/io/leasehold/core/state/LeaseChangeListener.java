package io.leasehold.core.state;

import io.leasehold.core.lease.Lease;
import java.util.List;

/**
 * Observes lease grants, revokes and checkpoints as they are applied, so that the lessor can follow
 * them. Called on the apply thread, in order; must not block.
 */
public interface LeaseChangeListener {
  void granted(Lease lease);

  void revoked(List<Lease> leases);

  /** The checkpoints of these leases were recorded or cleared. */
  void checkpointed(List<Lease> leases);
}
