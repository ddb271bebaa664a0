package io.leasehold.jepsen.cluster;

import io.leasehold.harness.Cleanup;
import io.leasehold.harness.HarnessException;
import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.Machine;
import io.leasehold.harness.RunTag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Connects members through one network namespace each on a bridge, and partitions them with a
 * packet filter table of blocked directions. Clients use the bridge's own address and are
 * unaffected: the filter sees only frames between members.
 *
 * <p>Addresses come from the range reserved for benchmarks, so no traffic can reach a real network.
 * Every resource name contains the run's PID; leftovers of finished runs are removed first.
 *
 * <p>The filter implements packet loss, and throttles peer traffic by assigning it to kernel
 * queues. Our own program adds delays, since few kernels have a queue for them.
 */
final class NetnsNetwork implements Network {
  private static final int CLIENT_PORT = 2379;

  private static final int FIRST_HOST = 10;
  private static final int NETWORKS = 512;
  private static final int TRIES_MAX = 50;
  private static final String INNER = "eth0";

  /** The throttled traffic class, to which the filter assigns packets. */
  private static final String LANE = "1:20";

  /**
   * Queue limit, beyond which packets are dropped as by a router: a few seconds at the lowest rate.
   */
  private static final String LANE_PACKETS = "100";

  /**
   * Identifies the process and the cluster. Short, since interface names have at most 15
   * characters.
   */
  private static final Pattern TAG = Pattern.compile("\\blj(\\d+)[a-z]");

  private static final AtomicInteger MADE = new AtomicInteger();

  private final String tag;
  private final int size;

  /** Members and spares. */
  private final int places;

  private final String prefix;
  private final Set<String> shaped = new TreeSet<>();
  private final List<PacketRelay> wires = new ArrayList<>();
  private boolean isLetThroughDocker;

  private NetnsNetwork(String tag, int size, int spares, String prefix) {
    this.tag = tag;
    this.size = size;
    this.places = size + spares;
    this.prefix = prefix;
  }

  /** Returns a one-line reason why this is unavailable on this machine; null if it is available. */
  static @Nullable String reasonMissing() {
    if (!System.getProperty("os.name").toLowerCase(Locale.ROOT).contains("linux")) {
      return "network namespaces need Linux";
    }
    if (!HostPrograms.works("sh", "-c", "[ \"$(id -u)\" = 0 ]")) {
      return "network namespaces need root";
    }
    if (!HostPrograms.works("ip", "netns", "list")) {
      return "ip netns does not work (Debian package iproute2)";
    }
    if (!HostPrograms.works("nft", "list", "tables")) {
      return "nft does not work (Debian package nftables)";
    }
    return null;
  }

  static NetnsNetwork create(ClusterPlan plan) {
    removeLeftovers();
    String tag = "lj" + RunTag.currentPid() + (char) ('a' + MADE.getAndIncrement() % 26);
    NetnsNetwork network = new NetnsNetwork(tag, plan.size(), plan.spares(), freePrefix());
    try {
      network.build(plan);
      return network;
    } catch (RuntimeException | Error e) {
      network.close();
      throw e;
    }
  }

  private static String freePrefix() {
    String inUse = HostPrograms.run("ip", "-4", "-o", "address");
    for (int tries = 0; tries < TRIES_MAX; tries++) {
      int chosen = ThreadLocalRandom.current().nextInt(NETWORKS);
      String prefix = "198." + (18 + chosen / 256) + "." + chosen % 256 + ".";
      if (!inUse.contains(" " + prefix)) {
        return prefix;
      }
    }
    throw new HarnessException("no free network in 198.18.0.0/15");
  }

  private void build(ClusterPlan plan) {
    Path wire = plan.hooks().wires() ? makeWire(plan.home()) : null;
    HostPrograms.run("ip", "link", "add", "name", tag, "type", "bridge", "forward_delay", "0");
    HostPrograms.run("ip", "address", "add", prefix + "1/24", "dev", tag);
    HostPrograms.run("ip", "link", "set", tag, "up");
    for (int i = 0; i < places; i++) {
      String namespace = namespace(i);
      String outer = tag + "v" + i;
      HostPrograms.run("ip", "netns", "add", namespace);
      if (wire == null) {
        HostPrograms.run(
            "ip", "link", "add", outer, "type", "veth", "peer", "name", INNER, "netns", namespace);
      } else {
        wires.add(PacketRelay.between(wire, namespace, INNER, outer, plan.home(), prefix + "1"));
      }
      HostPrograms.run("ip", "link", "set", outer, "master", tag, "up");
      HostPrograms.run("ip", "-n", namespace, "address", "add", address(i) + "/24", "dev", INNER);
      HostPrograms.run("ip", "-n", namespace, "link", "set", "lo", "up");
      HostPrograms.run("ip", "-n", namespace, "link", "set", INNER, "up");
    }
    filter(
        """
        table bridge %s {
          set cut { type ipv4_addr . ipv4_addr; }
          counter held { }
          counter lost { }
          counter slowed { }
          chain losing { }
          chain slowing { }
          chain between {
            type filter hook forward priority 0; policy accept;
            ip saddr . ip daddr @cut counter name "held" drop
            jump losing
            jump slowing
          }
        }
        """
            .formatted(tag));
    letThroughDocker();
  }

  /** Docker passes bridged frames through its own filter, which drops unknown traffic. */
  private void letThroughDocker() {
    if (HostPrograms.works("iptables", "-n", "-L", "DOCKER-USER")) {
      HostPrograms.run("iptables", "-I", "DOCKER-USER", "-i", tag, "-o", tag, "-j", "ACCEPT");
      isLetThroughDocker = true;
    }
  }

  private static void filter(String script) {
    HostPrograms.Ended ended = HostPrograms.attempt(script, "nft", "-f", "-");
    if (ended.exitCode() != 0) {
      throw new HarnessException("nft: " + ended.output() + "\n" + script);
    }
  }

  private String namespace(int member) {
    return tag + "n" + (member + 1);
  }

  private String address(int member) {
    return prefix + (FIRST_HOST + member + 1);
  }

  @Override
  public List<Machine> machines() {
    return IntStream.range(0, places)
        .mapToObj(i -> Machine.at("n" + (i + 1), address(i), CLIENT_PORT))
        .toList();
  }

  @Override
  public List<String> commandPrefix(int member) {
    // Execs the given program, so the PID is the member's.
    return List.of("ip", "netns", "exec", namespace(member));
  }

  @Override
  public void heal() {
    cut(Set.of(), false);
    degrade(Set.of(), LinkQuality.WHOLE);
  }

  @Override
  public void cut(Set<DirectedPair> pairs, boolean refuses) {
    String script = "flush set bridge " + tag + " cut\n";
    if (!pairs.isEmpty()) {
      String elements =
          pairs.stream()
              .map(pair -> address(index(pair.from())) + " . " + address(index(pair.to())))
              .sorted()
              .collect(Collectors.joining(", "));
      script += "add element bridge " + tag + " cut { " + elements + " }\n";
    }
    // A script is applied atomically.
    filter(script);
  }

  @Override
  public void degrade(Set<String> members, LinkQuality link) {
    String pairs = pairsWith(members);
    String table = "bridge " + tag;
    String script = "flush chain " + table + " losing\nflush chain " + table + " slowing\n";
    String between = "ip saddr . ip daddr { " + pairs + " }";
    if (link.lossPercent() > 0 && !pairs.isEmpty()) {
      script +=
          "add rule %s losing %s numgen random mod 100 < %d counter name \"lost\" drop%n"
              .formatted(table, between, link.lossPercent());
    }
    if (link.kilobitsPerSecond() > 0 && !pairs.isEmpty()) {
      shape(link.kilobitsPerSecond());
      script +=
          "add rule %s slowing %s counter name \"slowed\" meta priority set %s%n"
              .formatted(table, between, LANE);
    }
    filter(script);
    for (int i = 0; i < wires.size(); i++) {
      boolean isMeant = members.contains("n" + (i + 1));
      // Traffic between two of these members passes two relays.
      int share = members.size() == size ? 2 : 1;
      wires
          .get(i)
          .delay(
              isMeant ? link.delayMillis() * 1000L / share : 0,
              isMeant ? link.jitterMillis() * 1000L / share : 0);
    }
  }

  /** Matches traffic between these members and the rest, both ways, in the filter's syntax. */
  private String pairsWith(Set<String> members) {
    List<String> pairs = new ArrayList<>();
    for (int from = 0; from < places; from++) {
      for (int to = 0; to < places; to++) {
        if (from != to
            && (members.contains("n" + (from + 1)) || members.contains("n" + (to + 1)))) {
          pairs.add(address(from) + " . " + address(to));
        }
      }
    }
    return String.join(", ", pairs);
  }

  /**
   * Gives each link a traffic class of this bandwidth for the packets that the filter assigns;
   * other packets bypass it.
   */
  private void shape(int kilobitsPerSecond) {
    String rate = kilobitsPerSecond + "kbit";
    for (int i = 0; i < places; i++) {
      String outer = tag + "v" + i;
      if (shaped.add(outer)) {
        HostPrograms.run("tc", "qdisc", "add", "dev", outer, "root", "handle", "1:", "htb");
        HostPrograms.run(
            "tc", "class", "add", "dev", outer, "parent", "1:", "classid", LANE, "htb", "rate",
            rate);
        HostPrograms.run(
            "tc", "qdisc", "add", "dev", outer, "parent", LANE, "pfifo", "limit", LANE_PACKETS);
      } else {
        HostPrograms.run(
            "tc", "class", "change", "dev", outer, "parent", "1:", "classid", LANE, "htb", "rate",
            rate);
      }
    }
  }

  private static Path makeWire(Path home) {
    try {
      Files.createDirectories(home);
    } catch (IOException e) {
      throw new HarnessException("cannot make " + home + ": " + e.getMessage(), e);
    }
    return NativeHelpers.wire(home);
  }

  private int index(String member) {
    int index = Integer.parseInt(member.substring(1)) - 1;
    if (index < 0 || index >= places) {
      throw new IllegalArgumentException("no member " + member);
    }
    return index;
  }

  @Override
  public long hindered() {
    return counted("held")
        + counted("lost")
        + counted("slowed")
        + wires.stream().mapToLong(PacketRelay::framesDelayed).sum();
  }

  private long counted(String name) {
    String counter = HostPrograms.run("nft", "list", "counter", "bridge", tag, name);
    Matcher matcher = Pattern.compile("packets (\\d+)").matcher(counter);
    if (!matcher.find()) {
      throw new HarnessException("nft shows no counter: " + counter);
    }
    return Long.parseLong(matcher.group(1));
  }

  @Override
  public void close() {
    Cleanup cleanup = new Cleanup();
    if (isLetThroughDocker) {
      cleanup.attempt(
          () ->
              HostPrograms.run(
                  "iptables", "-D", "DOCKER-USER", "-i", tag, "-o", tag, "-j", "ACCEPT"));
    }
    wires.forEach(wire -> cleanup.attempt(wire::close));
    cleanup.attempt(() -> remove(tag));
    cleanup.finish("the network of " + tag + " is not gone");
  }

  /** Removes what runs that are over have left. */
  private static void removeLeftovers() {
    Set<String> tags = new TreeSet<>();
    List<String> lists = new ArrayList<>();
    lists.add(HostPrograms.run("ip", "netns", "list"));
    lists.add(HostPrograms.run("ip", "-o", "link", "show", "type", "bridge"));
    lists.add(HostPrograms.run("nft", "list", "tables"));
    for (String list : lists) {
      Matcher matcher = TAG.matcher(list);
      while (matcher.find()) {
        if (RunTag.isGone(Long.parseLong(matcher.group(1)))) {
          tags.add(matcher.group());
        }
      }
    }
    for (String tag : tags) {
      System.out.println("Left over from an earlier run: network " + tag + ", removed");
      // There or not, and the program with it.
      HostPrograms.works("iptables", "-D", "DOCKER-USER", "-i", tag, "-o", tag, "-j", "ACCEPT");
      remove(tag);
    }
  }

  /** Removes any existing resources with this tag. */
  private static void remove(String tag) {
    Cleanup cleanup = new Cleanup();
    for (String line : HostPrograms.run("ip", "netns", "list").lines().toList()) {
      String namespace = line.split(" ", 2)[0];
      if (namespace.startsWith(tag + "n")) {
        cleanup.attempt(() -> HostPrograms.run("ip", "netns", "delete", namespace));
      }
    }
    for (String line : HostPrograms.run("ip", "-o", "link", "show").lines().toList()) {
      Matcher name = Pattern.compile("\\b(" + tag + "v\\d+)\\b").matcher(line);
      if (name.find()) {
        // Is removed with its namespace, but only after a delay.
        HostPrograms.attempt("", "ip", "link", "delete", name.group(1));
      }
    }
    if (HostPrograms.works("ip", "link", "show", tag)) {
      cleanup.attempt(() -> HostPrograms.run("ip", "link", "delete", tag));
    }
    if (HostPrograms.works("nft", "list", "table", "bridge", tag)) {
      cleanup.attempt(() -> HostPrograms.run("nft", "delete", "table", "bridge", tag));
    }
    cleanup.finish("left behind by " + tag);
  }
}
