package io.leasehold.bench.etcd;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.grpc.Status;
import io.leasehold.bench.load.Lane;
import io.leasehold.bench.wire.Http1Connection;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.function.LongFunction;

/**
 * Generates benchmark load on the JSON gateway, one request at a time over a connection of its own.
 */
public final class JsonLane extends Lane {
  private static final JsonMapper JSON = new JsonMapper();

  private final Http1Connection connection;
  private final Tickets tickets;
  private final LongFunction<byte[]> requests;
  private final Http1Connection.Listener outcome =
      new Http1Connection.Listener() {
        @Override
        public void answered(int status, byte[] refusal, long nowNanos) {
          if (status == HttpURLConnection.HTTP_OK) {
            done(nowNanos);
          } else {
            String text = new String(refusal, StandardCharsets.UTF_8);
            failed(codeOf(text), "HTTP " + status + ": " + text, nowNanos);
          }
        }

        @Override
        public void unanswered(String reason, long nowNanos) {
          failed(Status.Code.UNAVAILABLE, reason, nowNanos);
        }
      };

  /**
   * @param connection is closed when the load is over
   * @param tickets numbers its requests; shared by lanes that work on the same task
   * @param requests builds the request for a number
   */
  public JsonLane(Http1Connection connection, Tickets tickets, LongFunction<byte[]> requests) {
    super(connection.eventLoop());
    this.connection = connection;
    this.tickets = tickets;
    this.requests = requests;
  }

  @Override
  protected boolean begin(long nowNanos) {
    long ticket = tickets.next();
    if (ticket < 0) {
      return false;
    }
    connection.post(requests.apply(ticket), outcome);
    return true;
  }

  /** Returns the gRPC code in an error response; UNKNOWN if it is not from the gateway. */
  private static Status.Code codeOf(String refusal) {
    try {
      int code = JSON.readTree(refusal).path("code").asInt();
      if (code != 0) {
        return Status.fromCodeValue(code).getCode();
      }
    } catch (JsonProcessingException e) {
      // The caller reports the text as it is.
    }
    return Status.Code.UNKNOWN;
  }

  @Override
  protected void end() {
    connection.close();
  }
}
