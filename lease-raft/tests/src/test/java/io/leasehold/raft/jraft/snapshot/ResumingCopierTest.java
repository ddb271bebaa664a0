package io.leasehold.raft.jraft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.common.reflect.Reflection;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.leasehold.core.state.StateStoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests copying a real snapshot over calls that can be delayed, rejected or corrupted. */
@Timeout(60)
class ResumingCopierTest {
  private static final long INDEX = 40;
  private static final PeerId FOLLOWER = new PeerId("localhost", 2);
  private static final String LARGE = "state/000009.sst";
  private static final String SMALL = "state/CURRENT";
  private static final int LARGE_BYTES = 10 * SnapshotSource.PIECE_BYTES + 17;

  @TempDir Path root;

  @AutoClose("shutdownNow")
  private final ExecutorService executor = Executors.newCachedThreadPool();

  private final List<GetFileRequest> requests = new ArrayList<>();
  private MemberSnapshotStorage leader;
  private MemberSnapshotStorage follower;

  /** Requests of the large file that are answered, before the leader closes the snapshot. */
  private int answered = Integer.MAX_VALUE;

  /** Piece of the large file that is not answered before another one was asked for. */
  private int heldPiece = -1;

  private int releasingPiece = -1;
  private Runnable held = () -> {};

  private volatile boolean isReadable = true;
  private UnaryOperator<ByteString> damage = UnaryOperator.identity();

  @BeforeEach
  void save() throws IOException {
    leader = storage("leader");
    follower = storage("follower");
    byte[] large = new byte[LARGE_BYTES];
    new Random(7).nextBytes(large);
    save(leader, INDEX, large);
  }

  @Test
  void everyFileArrives() throws Exception {
    assertThat(copy().isOk()).isTrue();
    try (SnapshotReader from = leader.open();
        SnapshotReader to = follower.open()) {
      assertThat(to.load()).isEqualTo(from.load());
      assertThat(to.listFiles()).containsExactlyInAnyOrder(LARGE, SMALL);
      for (String name : to.listFiles()) {
        assertThat(Path.of(to.getPath(), name))
            .hasSameBinaryContentAs(Path.of(from.getPath(), name));
        assertThat(to.getFileMeta(name)).isEqualTo(from.getFileMeta(name));
      }
    }
    assertThat(root.resolve("follower").resolve("fetched")).doesNotExist();
  }

  @Test
  void severalPiecesAreInFlight() throws Exception {
    heldPiece = 3;
    releasingPiece = heldPiece + SnapshotSource.PIECES_IN_FLIGHT_MAX - 1;
    assertThat(copy().isOk()).isTrue();
  }

  @Test
  void copyGoesOnWhereTheLastOneEnded() throws Exception {
    answered = 6;
    assertThat(copy().getCode()).isEqualTo(RaftError.EINTERNAL.getNumber());
    assertThat(follower.open()).isNull();
    answered = Integer.MAX_VALUE;
    requests.clear();
    follower = storage("follower"); // restarted meanwhile
    assertThat(copy().isOk()).isTrue();
    assertThat(requests.stream().filter(request -> request.getFilename().equals(LARGE)))
        .isNotEmpty()
        .allMatch(request -> request.getOffset() >= 6L * SnapshotSource.PIECE_BYTES);
  }

  @Test
  void locallyDamagedDataIsFetchedAgain() throws Exception {
    answered = 6;
    assertThat(copy().isOk()).isFalse();
    flipByte(only(root.resolve("follower").resolve("fetched"), "sst"));
    answered = Integer.MAX_VALUE;
    assertThat(copy().isOk()).isTrue();
  }

  @Test
  void fileThatTheLastSnapshotHasIsNotFetched() throws Exception {
    assertThat(copy().isOk()).isTrue();
    try (SnapshotReader reader = leader.open()) {
      save(leader, INDEX + 1, Files.readAllBytes(Path.of(reader.getPath(), LARGE)));
    }
    requests.clear();
    assertThat(copy().isOk()).isTrue();
    assertThat(follower.getLastSnapshotIndex()).isEqualTo(INDEX + 1);
    assertThat(requests).noneMatch(request -> request.getFilename().equals(LARGE));
  }

  @Test
  void fileDamagedOnItsWayIsAskedForAgain() throws Exception {
    damage =
        piece -> {
          damage = UnaryOperator.identity();
          return flipped(piece);
        };
    assertThat(copy().isOk()).isTrue();
  }

  @Test
  void damagedLeaderFileIsReportedAndNotInstalled() throws Exception {
    Path damaged;
    try (SnapshotReader reader = leader.open()) {
      damaged = Path.of(reader.getPath(), LARGE);
    }
    flipByte(damaged);
    Status status = copy();
    assertThat(status.getCode()).isEqualTo(ResumingCopier.DAMAGED);
    assertThat(status.getErrorMsg()).contains(LARGE).contains("has checksum");
    assertThat(follower.open()).isNull();

    List<String> transfers = new ArrayList<>();
    SnapshotAudit audit = new SnapshotAudit(leader, Runnable::run, () -> transfers.add("any"));
    audit.onError(FOLLOWER, new Status(RaftError.EHOSTDOWN, "another error"));
    assertThat(transfers).isEmpty();
    audit.onError(FOLLOWER, status);
    assertThat(audit.damagedFiles()).isEqualTo(1);
    assertThat(transfers).hasSize(1);
  }

  @Test
  void fileThatTheLeaderHasLostCountsAsDamage() throws Exception {
    Files.delete(root.resolve("leader/snapshot_" + INDEX).resolve(LARGE));
    SnapshotAudit audit = new SnapshotAudit(leader, Runnable::run, () -> {});

    audit.onError(FOLLOWER, copy());

    assertThat(audit.damagedFiles()).isEqualTo(1);
  }

  @Test
  void fileThatTheLastSnapshotHasLostIsFetched() throws Exception {
    assertThat(copy().isOk()).isTrue();
    Path lost = root.resolve("follower/snapshot_" + INDEX).resolve(LARGE);
    save(leader, INDEX + 1, Files.readAllBytes(lost));
    Files.delete(lost);

    assertThat(copy().isOk()).isTrue();
  }

  @Test
  void leaderWithAnIntactSnapshotKeepsLeading() {
    List<String> transfers = new ArrayList<>();
    SnapshotAudit audit = new SnapshotAudit(leader, Runnable::run, () -> transfers.add("any"));
    audit.onError(FOLLOWER, new Status(ResumingCopier.DAMAGED, "a test says so"));
    assertThat(audit.damagedFiles()).isZero();
    assertThat(transfers).isEmpty();
  }

  @Test
  void cancelledCopyEnds() throws Exception {
    heldPiece = 0;
    SnapshotCopier copier = started(leader.open());
    copier.close();
    copier.join();
    assertThat(copier.getCode()).isEqualTo(RaftError.ECANCELED.getNumber());
    assertThat(copier.getReader()).isNull();
  }

  @Test
  void snapshotDamagedBeforeChecksummingIsNotInstalled() throws Exception {
    isReadable = false;
    Status status = copy();
    assertThat(status.getCode()).isEqualTo(ResumingCopier.DAMAGED);
    assertThat(follower.open()).isNull();
    List<String> transfers = new ArrayList<>();
    SnapshotAudit audit = new SnapshotAudit(leader, Runnable::run, () -> transfers.add("any"));
    audit.onError(FOLLOWER, status);
    assertThat(audit.damagedFiles()).isEqualTo(1);
    assertThat(transfers).hasSize(1);
  }

  private void check(Path snapshot) {
    assertThat(snapshot.resolve(LARGE)).exists();
    if (!isReadable) {
      throw new StateStoreException(snapshot + ": a test says so");
    }
  }

  private Status copy() throws Exception {
    try (SnapshotReader reader = leader.open()) {
      SnapshotCopier copier = started(reader);
      copier.join();
      if (copier.getReader() != null) {
        copier.getReader().close();
      }
      return copier;
    }
  }

  private SnapshotCopier started(SnapshotReader reader) {
    SnapshotCopierOptions options = new SnapshotCopierOptions();
    options.setRaftClientService(
        Reflection.newProxy(
            RaftClientService.class,
            (self, method, arguments) -> {
              assertThat(method.getName()).isEqualTo("getFile");
              @SuppressWarnings("unchecked") // the method's own parameter type
              RpcResponseClosure<GetFileResponse> done =
                  (RpcResponseClosure<GetFileResponse>) arguments[3];
              return getFile((GetFileRequest) arguments[1], done);
            }));
    return follower.startToCopyFrom(reader.generateURIForCopy(), options);
  }

  private synchronized Future<?> getFile(
      GetFileRequest request, RpcResponseClosure<GetFileResponse> done) {
    requests.add(request);
    if (!request.getFilename().equals(LARGE)) {
      return executor.submit(() -> answer(request, done));
    }
    if (answered-- <= 0) {
      return executor.submit(() -> done.run(new Status(RaftError.ENOENT, "closed")));
    }
    if (request.getOffset() == (long) heldPiece * SnapshotSource.PIECE_BYTES) {
      held = () -> answer(request, done);
      return executor.submit(() -> {});
    }
    if (request.getOffset() == (long) releasingPiece * SnapshotSource.PIECE_BYTES) {
      executor.execute(held);
    }
    return executor.submit(() -> answer(request, done));
  }

  private void answer(GetFileRequest request, RpcResponseClosure<GetFileResponse> done) {
    Message answer = FileService.getInstance().handleGetFile(request, null);
    if (answer instanceof ErrorResponse error) {
      done.run(new Status(error.getErrorCode(), "%s", error.getErrorMsg()));
      return;
    }
    GetFileResponse response = (GetFileResponse) answer;
    if (request.getFilename().equals(LARGE)) {
      response = response.toBuilder().setData(damage.apply(response.getData())).build();
    }
    done.setResponse(response);
    done.run(Status.OK());
  }

  private MemberSnapshotStorage storage(String name) {
    MemberSnapshotStorage storage =
        new MemberSnapshotStorage(
            root.resolve(name).toString(), new RaftOptions(), executor, this::check, 1);
    assertThat(storage.init(null)).isTrue();
    storage.setServerAddr(new Endpoint("localhost", 1));
    return storage;
  }

  private static void save(MemberSnapshotStorage storage, long index, byte[] large)
      throws IOException {
    SnapshotWriter writer = storage.create();
    Files.createDirectories(Path.of(writer.getPath(), "state"));
    add(writer, LARGE, large);
    add(writer, SMALL, new byte[] {(byte) index});
    writer.saveMeta(
        SnapshotMeta.newBuilder().setLastIncludedIndex(index).setLastIncludedTerm(2).build());
    writer.close();
  }

  private static void add(SnapshotWriter writer, String name, byte[] content) throws IOException {
    Path file = Path.of(writer.getPath(), name);
    Files.write(file, content);
    assertThat(
            writer.addFile(
                name, LocalFileMeta.newBuilder().setChecksum(FileChecksum.of(file)).build()))
        .isTrue();
  }

  private static Path only(Path folder, String suffix) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(suffix)).findFirst().orElseThrow();
    }
  }

  private static void flipByte(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
  }

  private static ByteString flipped(ByteString piece) {
    byte[] bytes = piece.toByteArray();
    bytes[bytes.length / 2] ^= 1;
    return ByteString.copyFrom(bytes);
  }
}
