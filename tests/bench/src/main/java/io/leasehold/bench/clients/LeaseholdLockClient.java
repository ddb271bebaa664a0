package io.leasehold.bench.clients;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.client.DistributedLock;
import io.leasehold.client.LeaseClient;
import io.leasehold.harness.MemberProcess;
import java.time.Duration;

/** Takes locks with {@link DistributedLock}. */
final class LeaseholdLockClient implements LockClient {
  /** The same as Curator's default session timeout. */
  private static final Duration TTL = Duration.ofSeconds(60);

  private final MemberProcess member;
  private final LeaseClient client;

  LeaseholdLockClient(MemberProcess member) {
    this.member = member;
    this.client = LeaseClient.builder(member.endpoint()).discoverMembers(false).build();
  }

  @Override
  public Mutex mutex(String name) {
    // Threads that shared a session would wait for each other in this process.
    DistributedLock lock = client.openSession(TTL).lock(name);
    return work -> {
      lock.lock();
      try {
        work.run();
      } finally {
        lock.unlock();
      }
    };
  }

  @Override
  public long queueLength(String name) {
    RangeRequest count =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(name + "/"))
            .setRangeEnd(ByteString.copyFromUtf8(name + "0"))
            .setCountOnly(true)
            .build();
    return member.keys().range(count).getCount();
  }

  @Override
  public void close() {
    client.close();
  }
}
