package io.leasehold.server.insight.doctor;

import io.leasehold.api.v1.ExamineResponse;
import io.leasehold.api.v1.ExamineResponse.Finding;
import io.leasehold.api.v1.ExamineResponse.Finding.Severity;
import io.leasehold.core.text.Words;
import io.leasehold.raft.ClusterMembers;
import io.leasehold.raft.proto.v1.FactsResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Diagnoses cluster problems from members' reports, and suggests fixes. Immutable.
 *
 * @param ownName the member that ran the examination
 * @param facts of each member that answered
 * @param clockRates how much faster each member's clock runs than this member's, as a fraction
 * @param clockOffsets how far its wall clock is ahead of this member's, in milliseconds
 * @param silent members that did not answer
 * @param unstarted members that were added and have never started
 * @param voters names of the members that vote
 * @param shortLeases leases with a TTL below three election timeouts
 */
record ClusterDiagnosis(
    String ownName,
    Map<String, FactsResponse> facts,
    Map<String, Double> clockRates,
    Map<String, Long> clockOffsets,
    List<String> silent,
    List<ClusterMembers.Member> unstarted,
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
      "issue certificates with leasectl cert, and use https:// URLs; see docs/run/security.md";

  /** The checks that the diagnosis runs. */
  static final List<String> EXAMINED =
      List.of(
          "member availability",
          "leadership",
          "clocks",
          "disk latency",
          "releases",
          "replication lag",
          "state hashes",
          "quota and disk space",
          "unprotected ports",
          "election timeouts",
          "lease TTLs",
          "alarms");

  ExamineResponse.Builder response() {
    return ExamineResponse.newBuilder().addAllFindings(findings()).addAllExamined(EXAMINED);
  }

  List<Finding> findings() {
    Findings found = new Findings();
    availability(found);
    alarms.forEach(alarm -> ofAlarm(alarm, found));
    states(found);
    clocks(found);
    facts.forEach((member, told) -> ofMember(member, told, found));
    differences(found);
    if (shortLeases > 0) {
      long millis = 3 * anyElectionTimeout();
      found.add(
          Severity.WARNING,
          "",
          Words.count(shortLeases, "lease has", "leases have")
              + " a TTL below "
              + Words.duration(millis)
              + "; a client may consider such a lease lost during an election",
          "use a TTL of " + (millis + 999) / 1000 + " s or more");
    }
    found.all.sort(Comparator.comparing(Finding::getSeverity).reversed());
    return found.all;
  }

  private List<String> silentVoters() {
    return silent.stream().filter(voters::contains).toList();
  }

  private List<String> abstainers() {
    return voters.stream()
        .filter(voter -> facts.containsKey(voter) && !facts.get(voter).getWithheldVote().isEmpty())
        .toList();
  }

  /** Returns how many more voters may fail; negative if this member does not reach a majority. */
  private int tolerance() {
    return (voters.size() - 1) / 2 - silentVoters().size() - abstainers().size();
  }

  private void availability(Findings found) {
    List<String> abstainers = abstainers();
    if (tolerance() < 0 && !abstainers.isEmpty() && !hasLeader) {
      found.add(
          Severity.PROBLEM,
          "",
          "no quorum: %s %s not vote, and a leader needs %s of %s. Only a leader can give a member its vote back"
              .formatted(
                  Words.list(abstainers),
                  abstainers.size() == 1 ? "does" : "do",
                  voters.size() / 2 + 1,
                  Words.count(voters.size(), "vote")),
          (silentVoters().isEmpty()
                  ? ""
                  : "start or reconnect " + Words.list(silentVoters()) + "; ")
              + "if a member has a newer data directory, start it on that one. Otherwise keep all directories, stop one member and run leasectl recover --data-dir DIR on its machine; it says which log is the newest");
    } else if (tolerance() + abstainers.size() < 0) {
      found.add(
          Severity.PROBLEM,
          "",
          ("no quorum: %s can reach %s of %s and needs %s. Unless the other members have a quorum among"
                  + " themselves, no lease can be granted, renewed or expired")
              .formatted(
                  ownName,
                  voters.size() - silentVoters().size(),
                  Words.count(voters.size(), "voter"),
                  voters.size() / 2 + 1),
          "start or reconnect "
              + Words.list(silentVoters())
              + "; no data is lost if they return with their data. Only if a majority of the members is permanently"
              + " lost: stop a surviving member and run leasectl recover --data-dir DIR on its machine");
    } else if (!hasLeader && voters.isEmpty()) {
      found.add(
          Severity.PROBLEM,
          "",
          ownName + " has no leader, and does not know the voters yet",
          "check its network, and run leasectl doctor on another member");
    } else if (!hasLeader) {
      found.add(
          Severity.PROBLEM,
          "",
          ownName
              + " has no leader, although a quorum is responding; without a leader, no lease can be granted, renewed or expired",
          "an election may be under way, so run leasectl doctor again; if this persists, check the members' logs and disks");
    }
    for (String member : silent) {
      String effect =
          !voters.contains(member)
              ? "; it is not a voter, so quorum is not affected"
              : tolerance() < 0
                  ? ""
                  : tolerance() == 0
                      ? "; if one more voter fails, the cluster loses quorum"
                      : "; the cluster can tolerate " + Words.count(tolerance(), "more failure");
      String ifLost =
          tolerance() < 0
              ? ""
              : voters.contains(member)
                  ? "; if its data is lost, " + replace(member)
                  : "; if it is no longer needed, run leasectl member remove " + member;
      found.add(
          Severity.PROBLEM,
          member,
          "not responding" + effect,
          "check its log and its network, and start it if it has stopped" + ifLost);
    }
    for (ClusterMembers.Member member : unstarted) {
      String id = Long.toHexString(member.id());
      found.add(
          Severity.WARNING,
          id,
          "it was added at "
              + OverviewCollector.address(member)
              + (member.replacedId() == 0 ? "" : " as a replacement")
              + ", and has not started yet",
          "start it, or cancel with leasectl member remove " + id);
    }
  }

  /** Members can be changed only with a majority. */
  private String replace(String member) {
    return (tolerance() < 0 ? "restore quorum, then " : "")
        + "run leasectl member replace "
        + member
        + " PEER-URL";
  }

  private void ofAlarm(String alarm, Findings found) {
    if (alarm.equals("CORRUPT")) {
      found.add(
          Severity.PROBLEM,
          "",
          "alarm CORRUPT: a member has been reported as corrupt",
          "find the member with leasectl alarm list and confirm with leasectl endpoint hashkv --cluster; "
              + replace("NAME")
              + "; then run leasectl alarm disarm");
    } else {
      found.add(
          Severity.PROBLEM,
          "",
          "alarm NOSPACE: the cluster refuses writes that add data",
          "delete unneeded keys or raise --quota-backend-bytes. If the alarm does not clear by itself, run leasectl"
              + " compaction REVISION, leasectl defrag --cluster and leasectl alarm disarm");
    }
  }

  private void states(Findings found) {
    StateDifferences differences = new StateDifferences(facts);
    for (String member : differences.outliers(voters)) {
      found.add(
          Severity.PROBLEM,
          member,
          "its state differs from that of the majority, so its clients may see other keys and lock holders",
          "stop it, keep a copy of its data directory, and " + replace(member));
    }
    List<String> undecided = differences.undecided(voters);
    if (!undecided.isEmpty()) {
      found.add(
          Severity.PROBLEM,
          "",
          "the states of "
              + Words.list(undecided)
              + " are not all equal, and no majority is known to agree",
          "run leasectl doctor again when all members respond; if this persists, see \"Members have different states\" in docs/run/troubleshooting.md");
    }
  }

  private void clocks(Findings found) {
    clockRates.forEach(
        (member, rate) -> {
          if (Math.abs(rate) > CLOCK_RATE_MAX) {
            found.add(
                Severity.PROBLEM,
                member,
                String.format(
                    Locale.ROOT,
                    "its clock runs %.1f%% %s than %s's, so leases may expire early or late",
                    Math.abs(rate) * 100,
                    rate > 0 ? "faster" : "slower",
                    ownName),
                "run chronyc tracking on both machines, and fix the faulty clock or move that member to another machine");
          }
        });
    clockOffsets.forEach(
        (member, millis) -> {
          if (Math.abs(millis) > CLOCK_OFFSET_MAX_MILLIS) {
            found.add(
                Severity.NOTE,
                member,
                "its wall clock is "
                    + Words.duration(Math.abs(millis))
                    + (millis > 0 ? " ahead of " : " behind ")
                    + ownName
                    + "'s; leases are not affected, but event times may be wrong",
                "synchronize the clocks with NTP; check with chronyc tracking");
          }
        });
  }

  private void ofMember(String member, FactsResponse told, Findings found) {
    if (!told.getWithheldVote().isEmpty()) {
      found.add(
          Severity.PROBLEM,
          member,
          "it does not vote: " + told.getWithheldVote(),
          "keep its data directory; it votes once a leader has sent it the rest of the log");
    }
    for (String refusal : told.getRefusalsList()) {
      found.add(
          Severity.WARNING,
          member,
          refusal,
          "check which process has that address, and where the members' names resolve to; give clusters that can reach each other different tokens when you create them");
    }
    if (!told.getStall().isEmpty()) {
      found.add(
          Severity.PROBLEM,
          member,
          told.getStall(),
          "unless its log shows that it is fetching a snapshot, check the disk that holds --data-dir; if the member does not recover, "
              + replace(member));
    }
    if (told.getSyncMicros() > SYNC_SLOW_MICROS) {
      found.add(
          told.getSyncMicros() > SYNC_TOO_SLOW_MICROS ? Severity.PROBLEM : Severity.WARNING,
          member,
          "its disk takes "
              + told.getSyncMicros() / 1000
              + " ms to sync the log, which can delay every write",
          "move --data-dir to a dedicated disk that syncs within 10 ms");
    }
    long committed =
        facts.values().stream().mapToLong(FactsResponse::getCommittedIndex).max().orElse(0);
    if (committed - told.getAppliedIndex() > LAG_MAX) {
      found.add(
          Severity.WARNING,
          member,
          "it is " + Words.number(committed - told.getAppliedIndex()) + " log entries behind",
          "check its CPU and disk; if it does not catch up, " + replace(member));
    }
    if (told.getQuotaBytes() > 0 && told.getStateBytes() > told.getQuotaBytes() * QUOTA_SHARE_MAX) {
      found.add(
          Severity.WARNING,
          member,
          "its state uses "
              + 100 * told.getStateBytes() / told.getQuotaBytes()
              + "% of the quota; at 100%, writes that add data are refused",
          "delete unneeded keys, then run leasectl compaction REVISION and leasectl defrag --cluster; or raise --quota-backend-bytes");
    }
    if (told.getDiskFreeBytes() < Math.max(DISK_FREE_MIN_BYTES, 2 * told.getStateBytes())) {
      found.add(
          Severity.WARNING,
          member,
          "its disk has only " + Words.number(told.getDiskFreeBytes() >> 20) + " MiB free",
          "free up space on the disk that holds --data-dir");
    }
    if (told.getOpenPortsCount() > 0) {
      found.add(
          Severity.PROBLEM,
          member,
          "any client that can reach "
              + String.join(" or ", told.getOpenPortsList())
              + " can read and change everything",
          "issue certificates with leasectl cert, use https:// URLs, and require client certificates or enable"
              + " authentication; see docs/run/security.md");
    }
    if (told.getReadablePortsCount() > 0) {
      found.add(
          Severity.WARNING,
          member,
          "passwords and tokens are sent unencrypted to " + Words.list(told.getReadablePortsList()),
          CLOSE_PORTS);
    }
  }

  private void differences(Findings found) {
    TreeSet<String> versions = new TreeSet<>();
    facts.values().forEach(told -> versions.add(told.getVersion()));
    if (versions.size() > 1) {
      found.add(
          Severity.WARNING,
          "",
          "members run different releases: " + Words.list(List.copyOf(versions)),
          "find the older members with leasectl endpoint status --cluster --versions, then upgrade and restart them one at a time (leasehold-restart on each machine)");
    }
    differentTimes(
        found, "election timeouts", "election-timeout", FactsResponse::getElectionTimeoutMillis);
    differentTimes(
        found, "expiry margins", "lease-expiry-margin", FactsResponse::getExpiryMarginMillis);
    int members = voters.size();
    if (members > 0 && members % 2 == 0 && tolerance() >= 0) {
      found.add(
          Severity.NOTE,
          "",
          members + " voters tolerate the same number of failures as " + (members - 1),
          "use an odd number of voters: run leasectl member add or leasectl member remove");
    }
  }

  private void differentTimes(
      Findings found, String what, String flag, Function<FactsResponse, Long> millis) {
    List<String> times =
        facts.values().stream().map(millis).distinct().sorted().map(time -> time + " ms").toList();
    if (times.size() > 1) {
      found.add(
          Severity.WARNING,
          "",
          "members have different " + what + ": " + Words.list(times),
          "use the same --" + flag + " on all members");
    }
  }

  private long anyElectionTimeout() {
    return facts.values().stream()
        .mapToLong(FactsResponse::getElectionTimeoutMillis)
        .max()
        .orElse(0);
  }

  private static final class Findings {
    private final List<Finding> all = new ArrayList<>();

    void add(Severity severity, String member, String text, String remedy) {
      all.add(
          Finding.newBuilder()
              .setSeverity(severity)
              .setMember(member)
              .setText(text)
              .setRemedy(remedy)
              .build());
    }
  }
}
