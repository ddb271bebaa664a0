package io.leasehold.server.backup;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.leasehold.api.etcdserverpb.SnapshotResponse;
import io.leasehold.core.time.NanoClock;
import io.leasehold.server.config.Version;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;

/**
 * Streams a backup to one client, with backpressure. Create it before the service method returns.
 * One thread writes to it, and blocks.
 */
final class BackupStream extends OutputStream {
  /** What etcd sends at once. */
  private static final int BLOB_BYTES = 32 << 10;

  /** Timeout for a client that stops reading: a backup in progress uses disk space. */
  private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final ServerCallStreamObserver<SnapshotResponse> client;
  private final NanoClock clock;
  private byte[] blob = new byte[BLOB_BYTES];
  private int length;
  private long left;

  BackupStream(ServerCallStreamObserver<SnapshotResponse> client, NanoClock clock) {
    this.client = client;
    this.clock = clock;
    client.setOnReadyHandler(this::lookAgain);
    client.setOnCancelHandler(this::lookAgain);
  }

  private synchronized void lookAgain() {
    notifyAll();
  }

  /** Announces the total size, so that the client can show progress. */
  void begin(long bytes) {
    left = bytes;
  }

  boolean isGivenUp() {
    return client.isCancelled();
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int count) throws IOException {
    int from = offset;
    int end = offset + count;
    while (from < end) {
      int taken = Math.min(end - from, BLOB_BYTES - length);
      System.arraycopy(bytes, from, blob, length, taken);
      from += taken;
      length += taken;
      if (length == BLOB_BYTES) {
        flush();
      }
    }
  }

  /** Sends what was written. */
  @Override
  public void flush() throws IOException {
    if (length == 0) {
      return;
    }
    awaitClient();
    left -= length;
    client.onNext(
        SnapshotResponse.newBuilder()
            .setRemainingBytes(left)
            .setBlob(UnsafeByteOperations.unsafeWrap(blob, 0, length))
            .setVersion(Version.ETCD)
            .build());
    blob = new byte[BLOB_BYTES]; // the message keeps the other one
    length = 0;
  }

  private synchronized void awaitClient() throws IOException {
    long begunNanos = clock.nanoTime();
    while (!client.isReady()) {
      long leftNanos = TIMEOUT_NANOS - (clock.nanoTime() - begunNanos);
      if (client.isCancelled() || leftNanos <= 0) {
        throw new IOException("the client stopped receiving it");
      }
      try {
        TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("the member is stopping", e);
      }
    }
  }

  /** Signals the end of the backup to the client. */
  void complete() throws IOException {
    flush();
    client.onCompleted();
  }

  void fail(Status status) {
    client.onError(status.asRuntimeException());
  }
}
