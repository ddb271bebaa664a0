package io.leasehold.server.insight;

import io.leasehold.api.v1.ExamineResponse.Finding;
import io.leasehold.api.v1.ExamineResponse.Finding.Severity;
import io.leasehold.raft.proto.v1.FactsResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;

/**
 * Diagnoses cluster problems from members' reports, and suggests fixes. Immutable.
 *
 * @param facts of each member that answered
 * @param clockRates how much faster each member's clock runs than this member's, as a fraction
 * @param clockOffsets how far its wall clock is ahead of this member's, in milliseconds
 * @param silent members that did not answer
 * @param voters names of the members that vote
 * @param shortLeases leases with a TTL below three election timeouts
 */
record ClusterDiagnosis(
    Map<String, FactsResponse> facts,
    Map<String, Double> clockRates,
    Map<String, Long> clockOffsets,
    List<String> silent,
    List<String> voters,
    boolean hasLeader,
    List<String> alarms,
    long shortLeases) {
  /** Leases rely on less clock drift than this: the client's margin is 1%. */
  private static final double CLOCK_RATE_MAX = 0.005;

  private static final long CLOCK_OFFSET_MAX_MILLIS = 1000;
  private static final long SYNC_SLOW_MICROS = 20_000;
  private static final long SYNC_TOO_SLOW_MICROS = 100_000;
  private static final long LAG_MAX = 10_000;
  private static final double QUOTA_SHARE_MAX = 0.8;
  private static final long DISK_FREE_MIN_BYTES = 1L << 30;

  private static final String CLOSE_PORTS =
      "leasectl cert init, then https:// URLs with certificates; see docs/security.md";

  /** The checks that the diagnosis runs. */
  static final List<String> EXAMINED =
      List.of(
          "members that do not answer",
          "a leader",
          "rates and times of the members' clocks",
          "how long disks take for a write of the log",
          "releases",
          "members that lag",
          "quota and free disk space",
          "ports that let in unknown clients, or show tokens",
          "settings that have to be the same",
          "leases that are too short for the election timeout",
          "alarms");

  List<Finding> findings() {
    List<Finding> found = new ArrayList<>();
    long silentVoters = silent.stream().filter(voters::contains).count();
    for (String member : silent) {
      found.add(
          finding(
              Severity.PROBLEM,
              member,
              "it does not answer; the cluster bears "
                  + Math.max(0, (voters.size() - 1) / 2 - silentVoters)
                  + " more that fail",
              "start it again, and look at the end of its log; if its disk is lost,"
                  + " leasectl member replace"));
    }
    if (!hasLeader) {
      found.add(
          finding(
              Severity.PROBLEM,
              "",
              "there is no leader: nothing is granted, renewed or ended",
              "bring back members until a majority runs"));
    }
    for (String alarm : alarms) {
      found.add(finding(Severity.PROBLEM, "", "alarm " + alarm, remedyOf(alarm)));
    }
    clocks(found);
    facts.forEach((member, told) -> ofMember(member, told, found));
    differences(found);
    if (shortLeases > 0) {
      long millis = 3 * anyElectionTimeout();
      found.add(
          finding(
              Severity.WARNING,
              "",
              shortLeases
                  + " leases have a TTL below "
                  + millis
                  + " ms: their clients may lose them while a leader is elected",
              "grant them with a TTL of " + (millis + 999) / 1000 + " s or more"));
    }
    found.sort(Comparator.comparing(Finding::getSeverity).reversed());
    return found;
  }

  private static String remedyOf(String alarm) {
    return alarm.equals("CORRUPT")
        ? "leasectl alarm list names the member; leasectl member replace NAME PEER-URL, then leasectl alarm disarm"
        : "leasectl del for keys that are not needed, or raise --quota-backend-bytes; the alarm ends by itself";
  }

  private void clocks(List<Finding> found) {
    clockRates.forEach(
        (member, rate) -> {
          if (Math.abs(rate) > CLOCK_RATE_MAX) {
            found.add(
                finding(
                    Severity.PROBLEM,
                    member,
                    String.format(
                        Locale.ROOT,
                        "its clock runs %.1f %% %s than that of the member that was asked:"
                            + " leases may end early",
                        Math.abs(rate) * 100,
                        rate > 0 ? "quicker" : "slower"),
                    "chronyc tracking; move the member to a machine with a sound clock"));
          }
        });
    clockOffsets.forEach(
        (member, millis) -> {
          if (Math.abs(millis) > CLOCK_OFFSET_MAX_MILLIS) {
            found.add(
                finding(
                    Severity.NOTE,
                    member,
                    "its time of day is off by "
                        + HoldExplanation.duration(Math.abs(millis))
                        + ": leases do not mind, but the times of events are wrong",
                    "chronyc makestep"));
          }
        });
  }

  private void ofMember(String member, FactsResponse told, List<Finding> found) {
    if (!told.getStall().isEmpty()) {
      found.add(
          finding(
              Severity.PROBLEM,
              member,
              told.getStall(),
              "unless its log says that it fetches a snapshot, check the disk of --data-dir; if it does not recover, leasectl member replace "
                  + member
                  + " PEER-URL"));
    }
    if (told.getSyncMicros() > SYNC_SLOW_MICROS) {
      found.add(
          finding(
              told.getSyncMicros() > SYNC_TOO_SLOW_MICROS ? Severity.PROBLEM : Severity.WARNING,
              member,
              "its disk takes "
                  + told.getSyncMicros() / 1000
                  + " ms for a write of the log, for which every change waits",
              "move --data-dir to a disk of its own that syncs within 10 ms"));
    }
    long committed =
        facts.values().stream().mapToLong(FactsResponse::getCommittedIndex).max().orElse(0);
    if (committed - told.getAppliedIndex() > LAG_MAX) {
      found.add(
          finding(
              Severity.WARNING,
              member,
              "it is " + (committed - told.getAppliedIndex()) + " log entries behind",
              "check its processor and disk; if it does not catch up, leasectl member replace "
                  + member
                  + " PEER-URL"));
    }
    if (told.getQuotaBytes() > 0 && told.getStateBytes() > told.getQuotaBytes() * QUOTA_SHARE_MAX) {
      found.add(
          finding(
              Severity.WARNING,
              member,
              "its state takes "
                  + 100 * told.getStateBytes() / told.getQuotaBytes()
                  + " % of the quota; when that is used up, nothing can be written",
              "leasectl compact REVISION, then leasectl defrag; or raise --quota-backend-bytes"));
    }
    if (told.getDiskFreeBytes() < Math.max(DISK_FREE_MIN_BYTES, 2 * told.getStateBytes())) {
      found.add(
          finding(
              Severity.WARNING,
              member,
              "its disk has " + (told.getDiskFreeBytes() >> 20) + " MiB left",
              "make room on the disk of --data-dir"));
    }
    if (told.getOpenPortsCount() > 0) {
      found.add(
          finding(
              Severity.PROBLEM,
              member,
              "whoever reaches "
                  + String.join(", ", told.getOpenPortsList())
                  + " may read and change everything",
              CLOSE_PORTS));
    }
    if (told.getReadablePortsCount() > 0) {
      found.add(
          finding(
              Severity.WARNING,
              member,
              "whoever listens in at "
                  + String.join(", ", told.getReadablePortsList())
                  + " gets users' tokens",
              CLOSE_PORTS));
    }
  }

  private void differences(List<Finding> found) {
    TreeSet<String> versions = new TreeSet<>();
    TreeSet<Long> timeouts = new TreeSet<>();
    facts
        .values()
        .forEach(
            told -> {
              versions.add(told.getVersion());
              timeouts.add(told.getElectionTimeoutMillis());
            });
    if (versions.size() > 1) {
      found.add(
          finding(
              Severity.WARNING,
              "",
              "members run different releases: " + String.join(", ", versions),
              "leasectl endpoint status --cluster --versions; upgrade each older member, then run leasehold-restart there"));
    }
    if (timeouts.size() > 1) {
      found.add(
          finding(
              Severity.WARNING,
              "",
              "members have different election timeouts: " + timeouts + " ms",
              "give all the same --election-timeout"));
    }
    int members = voters.size();
    if (members > 0 && members % 2 == 0) {
      found.add(
          finding(
              Severity.NOTE,
              "",
              members + " members with a vote bear no more failures than " + (members - 1),
              "leasectl member add, or leasectl member remove, for an odd number"));
    }
  }

  private long anyElectionTimeout() {
    return facts.values().stream()
        .mapToLong(FactsResponse::getElectionTimeoutMillis)
        .max()
        .orElse(0);
  }

  private static Finding finding(Severity severity, String member, String text, String remedy) {
    return Finding.newBuilder()
        .setSeverity(severity)
        .setMember(member)
        .setText(text)
        .setRemedy(remedy)
        .build();
  }
}
