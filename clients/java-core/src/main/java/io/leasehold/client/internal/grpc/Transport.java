package io.leasehold.client.internal.grpc;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries requests and watches to one cluster, with failover, login and incarnation tracking, for
 * the client and for leasectl. Any thread.
 */
public final class Transport {
  /**
   * Holds credentials.
   *
   * @param password is asked for each login
   * @param isRotating whether the password may change; asking for it may then block
   */
  public record User(String name, Supplier<String> password, boolean isRotating) {
    public static User fixed(String name, String password) {
      return new User(name, () -> password, false);
    }

    public static User rotating(String name, Supplier<String> password) {
      return new User(name, password, true);
    }

    @Override
    public String toString() {
      return name;
    }
  }

  /**
   * Holds what a transport connects to.
   *
   * @param isCommand whether it serves one command of an operator. It then begins at the first
   *     address, takes that member's incarnation, and gives a lone member all of a long timeout
   */
  public record Settings(
      List<String> addresses, @Nullable User user, Duration requestTimeout, boolean isCommand) {}

  final Platform platform;
  final Duration requestTimeout;
  final Endpoints endpoints;
  final HolderHeaders holder;
  final OutageLog outage = new OutageLog();
  final Set<ResumedWatch> watches = Collections.synchronizedSet(new LinkedHashSet<>());

  /** Confined to the owner thread, as is {@link #sharedWatchStream}. */
  final Set<WatchStream> watchStreams = new LinkedHashSet<>();

  private final IncarnationTracker incarnations;
  private final Calls calls;
  private @Nullable WatchStream sharedWatchStream;

  public Transport(Platform platform, Settings settings, HolderHeaders holder) {
    this.platform = platform;
    this.holder = holder;
    requestTimeout = settings.requestTimeout();
    incarnations = new IncarnationTracker(platform, settings);
    endpoints = new Endpoints(platform, settings, incarnations);
    calls = new Calls(platform, settings, endpoints, holder, outage);
    endpoints.whenFailed(
        left ->
            platform
                .owner()
                .execute(() -> List.copyOf(watchStreams).forEach(stream -> stream.leave(left))));
    incarnations.addListener(
        () -> List.copyOf(watchStreams).forEach(WatchStream::incarnationChanged));
  }

  /** Returns the stream that the watches of kept keys share. */
  WatchStream sharedWatchStream() {
    if (sharedWatchStream == null || sharedWatchStream.isEmpty()) {
      sharedWatchStream = new WatchStream(this, true);
    }
    return sharedWatchStream;
  }

  public Calls calls() {
    return calls;
  }

  public IncarnationTracker incarnations() {
    return incarnations;
  }

  public Endpoints endpoints() {
    return endpoints;
  }

  /** Fails all requests, and ends connections and threads. */
  public void close() {
    calls.close();
    platform.owner().close();
    incarnations.close();
    endpoints.close();
    platform.network().close();
    calls.endAll();
  }
}
