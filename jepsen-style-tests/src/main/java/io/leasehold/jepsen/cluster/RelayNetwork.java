package io.leasehold.jepsen.cluster;

import io.leasehold.harness.Machine;
import io.leasehold.sockets.FreePorts;
import io.leasehold.sockets.HostPort;
import io.leasehold.sockets.TcpRelay;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * Relays the connections to the machines of a run, and delays, throttles, holds, refuses or
 * misdirects them without root.
 *
 * <p>A caller's machine is known from the peer URL that a member sends with each call. A cut is
 * directed as in a firewall: it affects the connections that one machine opens to another.
 * Thread-safe.
 */
public final class RelayNetwork implements Network {
  private static final int PORTS = 6;
  private static final String CLIENT = "client";
  private static final String UNKNOWN_PEER = "";

  private final List<Machine> machines = new ArrayList<>();
  private final Map<HostPort, TcpRelay> relays = new HashMap<>();
  private final Set<DirectedPair> silent = new HashSet<>();
  private final Set<DirectedPair> refused = new HashSet<>();
  private final Set<String> paused = new HashSet<>();
  private final Set<String> plugged = new HashSet<>();

  /** The address that is reached instead, by the name of the machine that is called. */
  private final Map<String, HostPort> misdirected = new HashMap<>();

  /** How many more bytes the peers of a machine can exchange with it. */
  private final Map<String, Long> budgets = new HashMap<>();

  private final Map<String, Integer> delaysMillis = new HashMap<>();
  private final Map<String, Integer> kilobitsPerSecond = new HashMap<>();

  /**
   * When each narrow link has carried the bytes that it has accepted, by {@link System#nanoTime}.
   */
  private final Map<List<String>, Long> busyUntilNanos = new HashMap<>();

  private int usualDelayMillis;
  private long hindered;

  /** Creates machines that are not plugged yet, named by a prefix and a number. */
  public RelayNetwork(String prefix, int count) {
    // Ports are unused for long times. On Linux, an address of the run's own keeps them free.
    Random random = new Random();
    String host =
        System.getProperty("os.name").equals("Linux")
            ? "127.%d.%d.1".formatted(1 + random.nextInt(250), random.nextInt(250))
            : "127.0.0.1";
    for (int i = 1; i <= count; i++) {
      int first = FreePorts.run(PORTS);
      IntFunction<HostPort> port = offset -> new HostPort(host, first + offset);
      machines.add(
          new Machine(
              prefix + i,
              port.apply(0),
              port.apply(1),
              port.apply(2),
              port.apply(3),
              port.apply(4)));
    }
  }

  @Override
  public List<Machine> machines() {
    return List.copyOf(machines);
  }

  /** Returns a second address for clients, which stays closed while a machine runs a stray. */
  public static HostPort recordedClient(Machine machine) {
    return new HostPort(machine.client().host(), machine.client().port() + PORTS - 1);
  }

  /** Opens the ports of a machine, with or without that of the recorded clients. */
  public synchronized void plug(Machine machine, boolean isRecorded) {
    plugged.add(machine.name());
    listen(UNKNOWN_PEER, machine, machine.peer());
    listen(CLIENT, machine, machine.client());
    if (isRecorded) {
      listen(CLIENT, machine, recordedClient(machine));
    }
  }

  /** Leads the clients of an unused machine to another, until the former is unplugged. */
  public synchronized void redirect(Machine unused, Machine to) {
    listen(CLIENT, to, unused.client());
  }

  private void listen(String from, Machine to, HostPort port) {
    relays.put(port, new TcpRelay(port, () -> new Connection(from, to)));
  }

  /** Closes the ports and all connections of a machine, as the end of its process does. */
  public synchronized void unplug(Machine machine) {
    plugged.remove(machine.name());
    paused.remove(machine.name());
    for (HostPort port : List.of(machine.peer(), machine.client(), recordedClient(machine))) {
      Optional.ofNullable(relays.remove(port)).ifPresent(TcpRelay::close);
    }
    changed();
  }

  @Override
  public synchronized void cut(Set<DirectedPair> pairs, boolean refuses) {
    (refuses ? refused : silent).addAll(pairs);
    changed();
  }

  /**
   * Breaks the peers' connections to a machine, and leads new ones elsewhere. As with DNS, those
   * outlast {@link #heal}.
   */
  public synchronized void misdirect(Machine called, HostPort reached) {
    misdirected.put(called.name(), reached);
    Optional.ofNullable(relays.get(called.peer())).ifPresent(port -> port.disconnect(all -> true));
  }

  /** Cuts a machine off from its peers once their connections to it have carried so many bytes. */
  public synchronized void cutAfter(Machine machine, long bytes) {
    budgets.put(machine.name(), bytes);
  }

  /** Returns whether the bytes of {@link #cutAfter} have passed. */
  public synchronized boolean isSpent(Machine machine) {
    return budgets.getOrDefault(machine.name(), 0L) < 0;
  }

  /** Holds all traffic of a machine, that of clients too, or lets it go on. */
  public synchronized void pause(Machine machine, boolean isPaused) {
    if (isPaused) {
      paused.add(machine.name());
    } else {
      paused.remove(machine.name());
    }
    changed();
  }

  /** Sets the delay between members, which {@link #heal} does not remove. */
  public synchronized void delay(int millis) {
    usualDelayMillis = millis;
  }

  @Override
  public synchronized void degrade(Set<String> hit, LinkQuality link) {
    hit.forEach(machine -> delaysMillis.put(machine, link.delayMillis()));
    if (link.kilobitsPerSecond() > 0) {
      hit.forEach(machine -> kilobitsPerSecond.put(machine, link.kilobitsPerSecond()));
    }
  }

  /** Returns 0 if no link is narrow. */
  synchronized int narrowestKilobitsPerSecond() {
    return kilobitsPerSecond.values().stream().min(Integer::compare).orElse(0);
  }

  @Override
  public synchronized long hindered() {
    return hindered;
  }

  /** What was held arrives late. */
  @Override
  public synchronized void heal() {
    silent.clear();
    refused.clear();
    misdirected.clear();
    budgets.clear();
    delaysMillis.clear();
    kilobitsPerSecond.clear();
    changed();
  }

  public synchronized boolean isHealed() {
    return silent.isEmpty()
        && refused.isEmpty()
        && misdirected.isEmpty()
        && budgets.isEmpty()
        && kilobitsPerSecond.isEmpty();
  }

  /** Returns whether one machine can call another, and will until the next fault. */
  public synchronized boolean carries(Machine from, Machine to) {
    Connection call = new Connection(from.name(), to);
    return from.equals(to)
        || !(call.isAmong(silent)
            || call.isAmong(refused)
            || misdirected.containsKey(to.name())
            || budgets.containsKey(to.name())
            || budgets.containsKey(from.name()));
  }

  private void changed() {
    relays.values().forEach(relay -> relay.disconnect(filter -> ((Connection) filter).isBroken()));
    notifyAll();
  }

  @Override
  public void close() {
    machines.forEach(this::unplug);
  }

  /** Guarded by the network. */
  private final class Connection implements TcpRelay.Filter {
    private final Machine to;
    private String from;

    /** Stays set, so that held bytes do not wait for a machine that is plugged again. */
    private boolean isBroken;

    Connection(String from, Machine to) {
      this.from = from;
      this.to = to;
    }

    @Override
    public HostPort target() {
      synchronized (RelayNetwork.this) {
        if (from.equals(CLIENT)) {
          return to.clientListener();
        }

        return misdirected.getOrDefault(to.name(), to.peerListener());
      }
    }

    @Override
    public boolean passes(boolean isFromCaller, byte[] bytes, int length)
        throws IOException, InterruptedException {
      int queuedMillis = 0;
      synchronized (RelayNetwork.this) {
        if (from.equals(UNKNOWN_PEER) && isFromCaller && length > 0) {
          identify(new String(bytes, 0, length, StandardCharsets.ISO_8859_1));
        }
        if (!from.equals(CLIENT)) {
          charge(length);
          queuedMillis = queue(isFromCaller, length);
        }
      }
      Thread.sleep(queuedMillis);
      synchronized (RelayNetwork.this) {
        while (!isBroken()) {
          if (!isAmong(silent) && !paused.contains(to.name()) && !paused.contains(from)) {
            return true;
          }
          RelayNetwork.this.wait();
        }
      }
      throw new IOException("cut");
    }

    @Override
    public Duration delay(boolean isFromCaller) {
      synchronized (RelayNetwork.this) {
        return Duration.ofMillis(from.equals(CLIENT) ? 0 : usualDelayMillis + faultDelayMillis());
      }
    }

    private int faultDelayMillis() {
      return delaysMillis.getOrDefault(from, delaysMillis.getOrDefault(to.name(), 0));
    }

    /** gRPC does not compress header values, so the first URL in the first call is the caller's. */
    private void identify(String call) {
      from =
          machines.stream()
              .filter(machine -> call.contains(machine.peer().url()))
              .min(Comparator.comparingInt(machine -> call.indexOf(machine.peer().url())))
              .map(Machine::name)
              .orElse(UNKNOWN_PEER);
    }

    /** Counts bytes between peers. */
    private void charge(int bytes) {
      budgets.computeIfPresent(to.name(), (machine, budget) -> budget - Math.max(0, bytes));
      if (isSpent(to)) {
        cut(DirectedPair.around(to.name(), machines.stream().map(Machine::name).toList()), true);
      }
      boolean isDelayed = faultDelayMillis() > 0;
      boolean isMisdirected = misdirected.containsKey(to.name());
      hindered += isDelayed || isMisdirected || isAmong(silent) || isAmong(refused) ? 1 : 0;
    }

    /**
     * Returns the milliseconds until bytes have crossed a narrow link, which all connections
     * between two machines share.
     */
    private int queue(boolean isFromCaller, int bytes) {
      int rate = kilobitsPerSecond.getOrDefault(from, kilobitsPerSecond.getOrDefault(to.name(), 0));
      if (rate == 0 || bytes <= 0) {
        return 0;
      }
      hindered++;
      List<String> link = isFromCaller ? List.of(from, to.name()) : List.of(to.name(), from);
      long nowNanos = System.nanoTime();
      long waitNanos =
          Math.max(0, busyUntilNanos.getOrDefault(link, nowNanos) - nowNanos)
              + TimeUnit.MILLISECONDS.toNanos(bytes) * Byte.SIZE / rate;
      busyUntilNanos.put(link, nowNanos + waitNanos);
      return (int) TimeUnit.NANOSECONDS.toMillis(waitNanos);
    }

    boolean isAmong(Set<DirectedPair> pairs) {
      return !from.equals(to.name()) && pairs.contains(new DirectedPair(from, to.name()));
    }

    boolean isBroken() {
      boolean isCallerUp =
          from.equals(CLIENT) || from.equals(UNKNOWN_PEER) || plugged.contains(from);
      isBroken |= !isCallerUp || !plugged.contains(to.name()) || isAmong(refused);
      return isBroken;
    }
  }
}
