package io.leasehold.raft.jraft.snapshot;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the files of a leader's snapshot in pipelined chunks, and delivers them in order.
 *
 * <p>Throughput is therefore not limited by the round-trip time. One thread.
 */
final class SnapshotSource {
  /** Receives a file chunk by chunk. */
  interface Sink {
    void accept(ByteString piece) throws IOException;
  }

  static final int PIECE_BYTES = 512 << 10;
  static final int PIECES_IN_FLIGHT_MAX = 8;

  /** Maximum consecutive failures without a new chunk. */
  private static final int ATTEMPTS_MAX = 5;

  private static final long RETRY_MILLIS = 500;

  /** Counts from the last bytes that arrived, and allows for a slow disk of the leader. */
  private static final int PIECE_TIMEOUT_MILLIS = 60_000;

  private static final String SCHEME = "remote://";

  private final RaftClientService rpc;
  private final Endpoint leader;
  private final long readerId;
  private final Cancellation cancellation;

  private SnapshotSource(
      RaftClientService rpc, Endpoint leader, long readerId, Cancellation cancellation) {
    this.rpc = rpc;
    this.leader = leader;
    this.readerId = readerId;
    this.cancellation = cancellation;
  }

  /**
   * Returns the source for a JRaft snapshot URI.
   *
   * @throws IllegalArgumentException if it is not such a URI
   */
  static SnapshotSource of(String uri, RaftClientService rpc, Cancellation cancellation) {
    int slash = uri.lastIndexOf('/');
    int colon = uri.lastIndexOf(':', slash);
    if (!uri.startsWith(SCHEME) || colon < SCHEME.length()) {
      throw new IllegalArgumentException("no address of a snapshot: " + uri);
    }
    return new SnapshotSource(
        rpc,
        new Endpoint(
            uri.substring(SCHEME.length(), colon),
            Integer.parseInt(uri.substring(colon + 1, slash))),
        Long.parseLong(uri.substring(slash + 1)),
        cancellation);
  }

  /** Reads a file from {@code offset} to its end. Blocks. */
  void read(String name, long offset, Sink sink) throws IOException {
    long next = offset;
    int failures = 0;
    while (true) {
      Progress progress = new Progress(next);
      try {
        if (readOn(name, progress, sink)) {
          return;
        }
        if (progress.offset == next) {
          throw new IOException("the leader sent no data for " + name);
        }
      } catch (PieceException e) {
        failures = progress.offset == next ? failures + 1 : 1;
        if (e.isFinal || failures == ATTEMPTS_MAX) {
          throw e;
        }
        cancellation.pause(RETRY_MILLIS);
      }
      next = progress.offset;
    }
  }

  private static final class Progress {
    private long offset;

    Progress(long offset) {
      this.offset = offset;
    }
  }

  /**
   * Returns false if a chunk was shorter than requested, so that later chunks have wrong offsets.
   */
  private boolean readOn(String name, Progress progress, Sink sink) throws IOException {
    ArrayDeque<CompletableFuture<GetFileResponse>> inFlight = new ArrayDeque<>();
    long asked = progress.offset;
    int allowed = 1; // most files are small
    while (true) {
      for (; inFlight.size() < allowed; asked += PIECE_BYTES) {
        inFlight.add(request(name, asked));
      }
      GetFileResponse piece = cancellation.await(inFlight.remove());
      sink.accept(piece.getData());
      progress.offset += piece.getData().size();
      if (piece.getEof()) {
        return true;
      }
      if (piece.getData().size() != PIECE_BYTES) {
        return false;
      }
      allowed = Math.min(PIECES_IN_FLIGHT_MAX, allowed * 2);
    }
  }

  private CompletableFuture<GetFileResponse> request(String name, long offset) {
    CompletableFuture<GetFileResponse> answer = new CompletableFuture<>();
    GetFileRequest request =
        GetFileRequest.newBuilder()
            .setReaderId(readerId)
            .setFilename(name)
            .setOffset(offset)
            .setCount(PIECE_BYTES)
            .setReadPartly(true)
            .build();
    var unused =
        rpc.getFile(
            leader,
            request,
            PIECE_TIMEOUT_MILLIS,
            new RpcResponseClosureAdapter<GetFileResponse>() {
              @Override
              public void run(Status status) {
                GetFileResponse response = getResponse();
                if (status.isOk() && response != null) {
                  answer.complete(response);
                } else if (status.getCode() == RaftError.EIO.getNumber()) {
                  answer.completeExceptionally(
                      new DamagedSourceException(
                          "the leader cannot read its snapshot file " + name));
                } else {
                  answer.completeExceptionally(new PieceException(name, status));
                }
              }
            });
    return answer;
  }

  @Override
  public String toString() {
    return leader.toString();
  }

  /** Reports that a chunk did not arrive. */
  private static final class PieceException extends IOException {
    private static final long serialVersionUID = 1;

    /** The leader has closed the snapshot, and will offer one again. */
    private final boolean isFinal;

    PieceException(String name, Status status) {
      super("cannot fetch " + name + ": " + status.getErrorMsg());
      this.isFinal = status.getCode() == RaftError.ENOENT.getNumber();
    }
  }
}
