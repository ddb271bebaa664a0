package io.leasehold.bench.etcd;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import io.grpc.Status;
import io.leasehold.bench.load.Lane;
import io.leasehold.bench.wire.Http1Connection;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.function.LongFunction;

/** Sends one request after the other to the JSON gateway, over a connection of its own. */
public final class JsonLane extends Lane {
  private static final Gson GSON = new Gson();

  /** What a refusal says beside its text. */
  private record Refusal(int code) {}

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
      Refusal read = GSON.fromJson(refusal, Refusal.class);
      if (read != null && read.code() != 0) {
        return Status.fromCodeValue(read.code()).getCode();
      }
    } catch (JsonParseException e) {
      // The caller reports the text as it is.
    }
    return Status.Code.UNKNOWN;
  }

  @Override
  protected void end() {
    connection.close();
  }
}
