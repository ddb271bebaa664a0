package io.leasehold.jepsen.workload;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Lists the workloads by the names that plans and reports use. */
public final class Workloads {
  private static final String FEW_STEADY = "lease-steady-100";
  private static final String LARGE_STORM = "expiry-storm-20000";
  private static final Map<String, Supplier<Workload>> ALL = new LinkedHashMap<>();

  static {
    ALL.put("leases-and-locks", LeasesAndLocks::new);
    ALL.put("lease-renew", LeaseRenew::new);
    ALL.put("lease-steady", () -> new LeaseSteady(1000));
    ALL.put(FEW_STEADY, () -> new LeaseSteady(100));
    ALL.put("lease-patient", LeasePatient::new);
    ALL.put("lease-batch", LeaseBatch::new);
    ALL.put("lease-idle-elections", UnrenewedLeases::new);
    ALL.put("lease-revoke-race", LeaseRevokeRace::new);
    ALL.put("lock-fenced", LockFenced::new);
    ALL.put("lock-naive", LockNaive::new);
    ALL.put("lock-busy", LockBusy::new);
    ALL.put("hand-over", HandOverWorkload::new);
    ALL.put("attach", AttachWorkload::new);
    ALL.put("register", Register::new);
    ALL.put("txn-append", TxnAppend::new);
    ALL.put("set", SetAdd::new);
    ALL.put("watch", WatchAll::new);
    ALL.put("expiry-storm", ExpiryStorm::new);
    ALL.put(LARGE_STORM, ExpiryStorm::large);
    ALL.put("restart-all", RestartAll::new);
  }

  private Workloads() {}

  public static List<String> names() {
    return List.copyOf(ALL.keySet());
  }

  /** Returns the names of the workloads that give useful results in half a minute. */
  public static List<String> shortOnes() {
    return ALL.keySet().stream()
        .filter(name -> !name.equals(LARGE_STORM) && !name.equals(FEW_STEADY))
        .toList();
  }

  /**
   * Creates a workload.
   *
   * @throws IllegalArgumentException if the name is unknown; lists the valid names
   */
  public static Workload of(String name) {
    Supplier<Workload> found = ALL.get(name);
    if (found == null) {
      throw new IllegalArgumentException(
          "workload " + name + ": choose one of " + String.join(", ", ALL.keySet()));
    }
    return found.get();
  }
}
