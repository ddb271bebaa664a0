package io.leasehold.client.internal.grpc;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolver.Listener2;
import io.grpc.NameResolver.ResolutionResult;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.leasehold.net.HostResolver;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a DNS name that covers several members to the addresses of one, and picks the same
 * member while the DNS records are unchanged. gRPC asks again whenever a connection fails. Any
 * thread.
 */
final class MemberResolver extends HostResolver {
  private final int number;
  private final IntConsumer counted;

  /**
   * Creates a resolver for the member with this index, which starts at 0 and wraps around.
   *
   * @param counted receives the number of members behind the name, on gRPC's thread
   */
  MemberResolver(int number, IntConsumer counted) {
    this.number = number;
    this.counted = counted;
  }

  @Override
  public NameResolver newNameResolver(URI target, NameResolver.Args args) {
    NameResolver all = super.newNameResolver(target, args);
    return new NameResolver() {
      @Override
      public String getServiceAuthority() {
        return all.getServiceAuthority();
      }

      @Override
      public void start(Listener2 listener) {
        all.start(new OneOfAll(listener));
      }

      @Override
      public void refresh() {
        all.refresh();
      }

      @Override
      public void shutdown() {
        all.shutdown();
      }
    };
  }

  /** Passes on what leads to one member. */
  private final class OneOfAll extends Listener2 {
    private final Listener2 listener;

    OneOfAll(Listener2 listener) {
      this.listener = listener;
    }

    @Override
    public void onResult(ResolutionResult result) {
      listener.onResult(chosen(result));
    }

    @Override
    public Status onResult2(ResolutionResult result) {
      return listener.onResult2(chosen(result));
    }

    @Override
    public void onError(Status error) {
      listener.onError(error);
    }

    private ResolutionResult chosen(ResolutionResult result) {
      StatusOr<List<EquivalentAddressGroup>> found = result.getAddressesOrError();
      if (!found.hasValue()) {
        return result;
      }
      List<EquivalentAddressGroup> all = found.getValue();
      counted.accept(members(all));
      return result.toBuilder()
          .setAddressesOrError(StatusOr.fromValue(member(all, number)))
          .build();
    }
  }

  /**
   * Counts the members behind the addresses; each may have one address per IP family. Returns 1 for
   * proxied addresses.
   */
  static int members(List<EquivalentAddressGroup> all) {
    int ipv6 = 0;
    for (EquivalentAddressGroup group : all) {
      InetAddress address = address(group);
      if (address == null) {
        return 1;
      }
      ipv6 += address instanceof Inet6Address ? 1 : 0;
    }
    return Math.max(1, Math.max(ipv6, all.size() - ipv6));
  }

  /** Returns the addresses of the member with this number: one, or one of each family. */
  static List<EquivalentAddressGroup> member(List<EquivalentAddressGroup> all, int number) {
    int members = members(all);
    if (members == 1) {
      return all;
    }
    // Name servers shuffle their answers.
    List<EquivalentAddressGroup> sorted = new ArrayList<>(all);
    sorted.sort(Comparator.comparing(group -> String.valueOf(address(group))));
    int wanted = Math.floorMod(number, members);
    int ipv4 = 0;
    int ipv6 = 0;
    List<EquivalentAddressGroup> chosen = new ArrayList<>();
    for (EquivalentAddressGroup group : sorted) {
      int position = address(group) instanceof Inet6Address ? ipv6++ : ipv4++;
      if (position == wanted) {
        chosen.add(group);
      }
    }
    return chosen;
  }

  private static @Nullable InetAddress address(EquivalentAddressGroup group) {
    SocketAddress address = group.getAddresses().get(0);
    return address instanceof InetSocketAddress inet ? inet.getAddress() : null;
  }
}
