package io.leasehold.raft.cluster;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.net.PeerChannel;
import io.leasehold.raft.proto.v1.MembershipGrpc;
import io.leasehold.raft.proto.v1.RegisterReply;
import io.leasehold.raft.proto.v1.RegisterRequest;
import io.leasehold.tls.port.PeerTls;
import java.util.Locale;

/** Calls peer ports as a member of a release without cluster versions does. */
public final class EarlierMember {
  private final long clusterId;
  private final String name;
  private final String identity;

  public EarlierMember(long clusterId, String name, String identity) {
    this.clusterId = clusterId;
    this.name = name;
    this.identity = identity;
  }

  /** Returns a channel to a peer port; each call on it has the headers of that release. */
  public ManagedChannel connect(PeerAddress address) {
    Metadata headers = new Metadata();
    put(headers, "leasehold-cluster", String.format(Locale.ROOT, "%016x", clusterId));
    put(headers, "leasehold-member", name);
    put(headers, "leasehold-identity", identity);
    put(
        headers,
        "leasehold-election-timeout",
        Integer.toString(LocalCluster.ELECTION_TIMEOUT_MILLIS));
    put(headers, "leasehold-last-log-index", "0");
    return PeerChannel.open(
        address, MetadataUtils.newAttachHeadersInterceptor(headers), PeerTls.plainText());
  }

  /** Asks to be put on record, as at each start. */
  public RegisterReply register(ManagedChannel channel) {
    return MembershipGrpc.newBlockingStub(channel).withWaitForReady().register(request());
  }

  /** Requests to replace its previous identity. */
  public RegisterReply replace(ManagedChannel channel) {
    return MembershipGrpc.newBlockingStub(channel).withWaitForReady().replace(request());
  }

  private RegisterRequest request() {
    return RegisterRequest.newBuilder()
        .setClusterId(clusterId)
        .setName(name)
        .setIdentity(identity)
        .addClientUrls("http://127.0.0.1:1/" + name)
        .setRunning(true)
        .build();
  }

  private static void put(Metadata headers, String name, String value) {
    headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
  }
}
