package io.leasehold.bench.wide;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leasehold.bench.cluster.BenchMember;
import io.leasehold.bench.measure.ThreadTimes;
import io.leasehold.bench.wide.CellException.Reason;
import io.leasehold.client.internal.grpc.Calls;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.function.DoubleSupplier;

/** Sends the requests of a gateway's user or of the console, and counts the member's CPU time. */
final class HttpDriver implements Driver {
  private static final String OWN = "/leasehold/v1/";
  private static final String COUNTED =
      "'order':'BY_WAITERS','with_totals':true,'without_partitions':true";

  private final BenchMember member;
  private final boolean isConsole;
  private final int limitMillis;
  private Feature feature = Feature.LOCK;
  private String value = "";
  private long leaseId;

  /** Holds a path and a JSON body, which is written with single quotes. */
  private record Request(String path, String body) {}

  HttpDriver(BenchMember member, boolean isConsole, Duration limit) {
    this.member = member;
    this.isConsole = isConsole;
    this.limitMillis = Math.toIntExact(limit.toMillis());
  }

  @Override
  public boolean begin(Feature next, int size) {
    feature = next;
    value = base64("v".repeat(size));
    return !requests().isEmpty();
  }

  @Override
  public Calls run(Duration time) {
    return Driver.repeat(time, () -> requests().forEach(this::send));
  }

  @Override
  public DoubleSupplier startCpuClock() {
    return ThreadTimes.of(member.pid())::secondsSince;
  }

  private List<Request> requests() {
    return isConsole ? ofConsole() : ofGateway();
  }

  private List<Request> ofGateway() {
    leaseId++;
    String key = "'key':'" + base64(Seeds.KEY) + "'";
    String put = "{%s,'value':'%s'}".formatted(key, value);
    return switch (feature) {
      case LOCK ->
          List.of(
              new Request(
                  OWN + "locks/acquire",
                  "{'name':'%s','lease':%d,'ttl':60,'attempt':1}"
                      .formatted(base64(Seeds.LOCK), leaseId)),
              new Request(
                  OWN + "locks/release",
                  "{'key':'%s','attempt':1}"
                      .formatted(base64(Seeds.LOCK + "/" + Long.toHexString(leaseId)))));
      case LEASE ->
          List.of(
              new Request("/v3/lease/grant", "{'TTL':60,'ID':%d}".formatted(leaseId)),
              new Request("/v3/lease/revoke", "{'ID':%d}".formatted(leaseId)));
      case PUT -> List.of(new Request("/v3/kv/put", put));
      case CONDITIONAL_PUT ->
          List.of(
              new Request("/v3/kv/range", "{" + key + "}"),
              new Request(
                  "/v3/kv/txn",
                  "{'compare':[{%s,'target':'MOD','result':'GREATER'}],'success':[{'request_put':%s}]}"
                      .formatted(key, put)));
      case GET -> List.of(new Request("/v3/kv/range", "{" + key + "}"));
      case READ_PREFIX ->
          List.of(
              new Request(
                  "/v3/kv/range",
                  "{'key':'%s','range_end':'%s'}"
                      .formatted(base64(Seeds.PREFIX), base64(Seeds.PREFIX + "~"))));
      case LIST_LEASES -> List.of(new Request("/v3/lease/leases", "{}"));
      case BACKUP -> List.of(new Request("/v3/maintenance/snapshot", "{}"));
      default -> List.of();
    };
  }

  /** Returns the requests of one refresh of a page. */
  private List<Request> ofConsole() {
    Request load = new Request(OWN + "expiry-load", "{}");
    return switch (feature) {
      case LIST_LOCKS ->
          List.of(
              new Request(OWN + "overview", "{}"),
              new Request(OWN + "partitions", "{'from_count':true}"),
              new Request(OWN + "holds", "{'limit':50,'with_acquired':true," + COUNTED + "}"),
              new Request(OWN + "ending-soon", "{'limit':200,'at_risk':true,'with_names':true}"),
              load);
      case SEARCH_LOCKS ->
          List.of(
              new Request(
                  OWN + "holds",
                  "{'search':'%s','order':'BY_WAITERS','limit':50,'with_acquired':true}"
                      .formatted(Seeds.ONE_LOCK)));
      case WHY -> List.of(new Request(OWN + "why", "{'subject':'" + Seeds.ONE_LOCK + "'}"));
      case LIST_HOLDERS ->
          List.of(load, new Request(OWN + "ending-soon", "{'limit':50,'with_names':true}"));
      default -> List.of();
    };
  }

  private void send(Request request) {
    URI uri = URI.create("http://" + member.endpoint() + request.path());
    try {
      HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
      connection.setReadTimeout(limitMillis);
      connection.setDoOutput(true);
      try (OutputStream body = connection.getOutputStream()) {
        body.write(request.body().replace('\'', '"').getBytes(UTF_8));
      }
      try (InputStream answer = connection.getInputStream()) {
        answer.transferTo(OutputStream.nullOutputStream());
      }
    } catch (IOException e) {
      throw new CellException(
          e instanceof SocketTimeoutException ? Reason.TOO_SLOW : Reason.FAILED, e.toString());
    }
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }
}
