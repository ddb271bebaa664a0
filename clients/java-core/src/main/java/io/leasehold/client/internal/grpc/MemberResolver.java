package io.leasehold.client.internal.grpc;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolver.Listener2;
import io.grpc.NameResolver.ResolutionResult;
import io.grpc.ProxiedSocketAddress;
import io.grpc.ProxyDetector;
import io.grpc.StatusOr;
import io.leasehold.net.Address;
import io.leasehold.net.HostResolver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Gives a channel the addresses that a {@link NameLookup} has for one endpoint, and each change of
 * them.
 */
final class MemberResolver extends HostResolver {
  private final NameLookup lookup;
  private final int endpoint;

  MemberResolver(NameLookup lookup, int endpoint) {
    this.lookup = lookup;
    this.endpoint = endpoint;
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args args) {
    return new Subscription(
        addressOf(target), super.newNameResolver(target, args).getServiceAuthority(), args);
  }

  /** Leaves the name to the JVM's proxy if it has one, as gRPC's own resolver does. */
  private static StatusOr<List<EquivalentAddressGroup>> query(
      Address address, ProxyDetector proxies) {
    try {
      ProxiedSocketAddress proxied =
          Address.isHostOfUri(address.bracketedHost())
              ? proxies.proxyFor(
                  InetSocketAddress.createUnresolved(address.bracketedHost(), address.port()))
              : null;
      return proxied == null
          ? find(address)
          : StatusOr.fromValue(List.of(new EquivalentAddressGroup(proxied)));
    } catch (IOException | RuntimeException e) {
      return unresolved(address, e);
    }
  }

  /** Serves a channel until it becomes idle. Confined to the channel's synchronization context. */
  private final class Subscription extends NameResolver {
    private final Address address;
    private final String authority;
    private final Args args;
    private final Runnable onLookup;
    private @Nullable Listener2 listener;

    Subscription(Address address, String authority, Args args) {
      this.address = address;
      this.authority = authority;
      this.args = args;
      this.onLookup = () -> args.getSynchronizationContext().execute(this::publish);
    }

    @Override
    public String getServiceAuthority() {
      return authority;
    }

    @Override
    public void start(Listener2 results) {
      listener = results;
      Executor threads = Objects.requireNonNull(args.getOffloadExecutor());
      lookup.subscribe(
          onLookup, new NameLookup.Source(threads, () -> query(address, args.getProxyDetector())));
      onLookup.run();
    }

    private void publish() {
      StatusOr<List<EquivalentAddressGroup>> result = lookup.result(endpoint);
      if (listener != null && result != null) {
        var unused =
            listener.onResult2(ResolutionResult.newBuilder().setAddressesOrError(result).build());
      }
    }

    /** Is no sign of a failure: gRPC also calls it when a request resets the channel's back-off. */
    @Override
    public void refresh() {
      lookup.refreshIfOld();
    }

    @Override
    public void shutdown() {
      listener = null;
      lookup.unsubscribe(onLookup);
    }
  }
}
