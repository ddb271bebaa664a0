package io.leasehold.net;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Resolves a {@link #target} with gRPC's DNS resolver, or itself if gRPC rejects the name. */
public class HostResolver extends NameResolverProvider {
  private static final String SCHEME = "dns";
  private static final int PRIORITY = 5;

  /** Returns the target of a channel to {@code HOST:PORT}. */
  public static String target(String address) {
    // The brackets of an IPv6 address are not allowed in a URI path.
    return SCHEME + ":///" + address.replace("%", "%25").replace("[", "%5B").replace("]", "%5D");
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  @Override
  protected int priority() {
    return PRIORITY;
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args args) {
    Address address = addressOf(target);
    return Address.isHostOfUri(address.bracketedHost())
        ? Objects.requireNonNull(
                NameResolverRegistry.getDefaultRegistry().getProviderForScheme(SCHEME))
            .newNameResolver(target, args)
        : new Lookup(address, args);
  }

  protected static Address addressOf(URI target) {
    return Address.parseEndpoint(target.getPath().substring(1));
  }

  /** Asks the JDK for the addresses of a host. Blocks. */
  protected static StatusOr<List<EquivalentAddressGroup>> find(Address address) {
    try {
      return StatusOr.fromValue(
          Arrays.stream(InetAddress.getAllByName(address.host()))
              .map(one -> new EquivalentAddressGroup(new InetSocketAddress(one, address.port())))
              .toList());
    } catch (UnknownHostException e) {
      return unresolved(address, e);
    }
  }

  protected static StatusOr<List<EquivalentAddressGroup>> unresolved(
      Address address, Exception cause) {
    return StatusOr.fromStatus(
        Status.UNAVAILABLE
            .withDescription("Unable to resolve host " + address.host())
            .withCause(cause));
  }

  /** Asks the JDK on the channel's executor. Confined to the channel's synchronization context. */
  private static final class Lookup extends NameResolver {
    private final Address address;
    private final Args args;
    private @Nullable Listener2 listener;
    private boolean isResolving;

    Lookup(Address address, Args args) {
      this.address = address;
      this.args = args;
    }

    /**
     * Omits the port: gRPC checks the certificate against all of an authority that it cannot split.
     */
    @Override
    public String getServiceAuthority() {
      return address.host();
    }

    @Override
    public void start(Listener2 results) {
      listener = results;
      refresh();
    }

    @Override
    public void refresh() {
      if (!isResolving && listener != null) {
        isResolving = true;
        Objects.requireNonNull(args.getOffloadExecutor()).execute(this::resolve);
      }
    }

    private void resolve() {
      ResolutionResult result =
          ResolutionResult.newBuilder().setAddressesOrError(find(address)).build();
      args.getSynchronizationContext()
          .execute(
              () -> {
                isResolving = false;
                if (listener != null) {
                  var unused = listener.onResult2(result);
                }
              });
    }

    @Override
    public void shutdown() {
      listener = null;
    }
  }
}
