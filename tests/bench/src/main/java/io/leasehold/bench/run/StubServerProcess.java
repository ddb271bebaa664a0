package io.leasehold.bench.run;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.PutResponse;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.api.v1.RenewBatchRequest;
import io.leasehold.api.v1.RenewBatchResponse;
import io.leasehold.bench.cluster.BenchCluster;
import io.leasehold.bench.cluster.BenchException;
import io.leasehold.bench.etcd.KeepAliveMessages;
import io.leasehold.bench.wire.LoadEventLoops;
import io.leasehold.bench.wire.StubServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs a stub server in a separate process, so that the kernel accounts for it and the generator
 * separately. It exits when its standard input closes, so it never outlives its parent.
 */
final class StubServerProcess implements AutoCloseable {
  /** The command that makes this program the stub server. */
  static final String COMMAND = "answer";

  private static final long EXIT_SECONDS_MAX = 5;
  private static final long TTL_SECONDS = 3600;

  private final Process process;
  private final int port;

  private StubServerProcess(Process process, int port) {
    this.process = process;
    this.port = port;
  }

  static StubServerProcess start() {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(
        List.of(
            "-cp", System.getProperty("java.class.path"), BenchCommands.class.getName(), COMMAND));
    try {
      Process started =
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
      BufferedReader said = started.inputReader(StandardCharsets.UTF_8);
      String line = said.readLine();
      if (line == null) {
        started.destroyForcibly();
        throw new BenchException("the stub server did not start");
      }
      return new StubServerProcess(started, Integer.parseInt(line));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  BenchCluster cluster() {
    return BenchCluster.of("answerer", "127.0.0.1:" + port, process.pid());
  }

  /** Runs the stub server until standard input closes. */
  static void serve(PrintStream out) throws IOException {
    try (LoadEventLoops loops = new LoadEventLoops(1);
        StubServer server = new StubServer(loops, new Answers())) {
      out.println(server.port());
      out.flush();
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  /** Returns prepared responses of a member. */
  static final class Answers implements StubServer.Answers {
    private static final long MEMBER_ID = 1;
    private static final int VALUE_BYTES = 256;
    private static final String RENEW_BATCH = "/leasehold.v1.Renewals/RenewBatch";
    private static final ResponseHeader HEADER =
        ResponseHeader.newBuilder()
            .setClusterId(1)
            .setMemberId(MEMBER_ID)
            .setRevision(1)
            .setRaftTerm(1)
            .build();

    private final Map<String, byte[]> fixed =
        Map.of(
            "/etcdserverpb.Lease/LeaseGrant",
            bytes(LeaseGrantResponse.newBuilder().setHeader(HEADER).setID(1).setTTL(TTL_SECONDS)),
            "/etcdserverpb.KV/Put",
            bytes(PutResponse.newBuilder().setHeader(HEADER)),
            "/v3/kv/put",
            json(""),
            "/v3/kv/range",
            json(
                """
                ,"count":"1","kvs":[{"key":"YmVuY2gvMQ==","create_revision":"1",\
                "mod_revision":"1","version":"1","value":"%s"}]"""
                    .formatted(Base64.getEncoder().encodeToString(new byte[VALUE_BYTES]))),
            "/etcdserverpb.Maintenance/Status",
            bytes(
                StatusResponse.newBuilder()
                    .setHeader(HEADER)
                    .setVersion("answerer")
                    .setLeader(MEMBER_ID)
                    .setRaftTerm(1)));

    /** Returns a JSON gateway response with additional fields. */
    private static byte[] json(String fields) {
      String header =
          """
          {"header":{"cluster_id":"1","member_id":"1","revision":"1","raft_term":"1"}""";
      return (header + fields + "}").getBytes(StandardCharsets.US_ASCII);
    }

    private static byte[] bytes(MessageLite.Builder message) {
      return message.build().toByteArray();
    }

    @Override
    public byte[] answer(String path, ByteBuf in, int begin, int length) {
      byte[] answer = fixed.get(path);
      if (answer != null) {
        return answer;
      }
      return path.equals(RENEW_BATCH)
          ? bytes(
              RenewBatchResponse.newBuilder()
                  .setHeader(HEADER)
                  .setSequence(sequence(in, begin, length))
                  .setTtlMillis(TimeUnit.SECONDS.toMillis(TTL_SECONDS)))
          : KeepAliveMessages.answer(KeepAliveMessages.idOfRequest(in, begin), TTL_SECONDS);
    }

    /** Returns a batch's sequence number without decoding its leases. */
    private static long sequence(ByteBuf in, int begin, int length) {
      try {
        CodedInputStream request = CodedInputStream.newInstance(in.nioBuffer(begin, length));
        int field = WireFormat.getTagFieldNumber(request.readTag());
        return field == RenewBatchRequest.SEQUENCE_FIELD_NUMBER ? request.readUInt64() : 0;
      } catch (IOException e) {
        throw new IllegalArgumentException("not a batch", e);
      }
    }

    @Override
    public boolean isUnary(String path) {
      return fixed.containsKey(path);
    }
  }

  @Override
  public void close() {
    try {
      process.getOutputStream().close();
      if (!process.waitFor(EXIT_SECONDS_MAX, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (IOException e) {
      process.destroyForcibly();
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
