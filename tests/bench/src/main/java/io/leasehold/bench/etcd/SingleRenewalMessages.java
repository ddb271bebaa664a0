package io.leasehold.bench.etcd;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.leasehold.bench.wire.Method;

/** Generates the benchmark's renewal load as etcd keepalives, one lease per message. */
final class SingleRenewalMessages implements RenewalMessages {
  private final LeaseRange leases;
  private final KeepAliveMessages answer = new KeepAliveMessages();

  SingleRenewalMessages(LeaseRange leases) {
    this.leases = leases;
  }

  @Override
  public Method method() {
    return EtcdMethods.KEEP_ALIVE;
  }

  @Override
  public int count() {
    return leases.count();
  }

  @Override
  public byte[] request(int number) {
    return KeepAliveMessages.request(leases.id(number));
  }

  @Override
  public int readAnswer(ByteBuf in, int begin, int length) {
    answer.readAnswer(in, begin, length);
    return leases.index(answer.leaseId());
  }

  @Override
  public boolean isRenewed() {
    return answer.ttlSeconds() > 0;
  }
}
