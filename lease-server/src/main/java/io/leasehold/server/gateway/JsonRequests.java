package io.leasehold.server.gateway;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufInputStream;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.ExceptionInterceptor;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Parses the request messages of one gateway call from its JSON body. Confined to the event loop,
 * except for {@link #readAll}.
 */
final class JsonRequests<Q> {
  private static final Logger LOG = LoggerFactory.getLogger(JsonRequests.class);

  private final JsonMethod<Q, ?> method;
  private final JsonReader reader;
  private final RequestBodyBuffer text;
  private boolean isComplete;

  /** Whether the single request of a unary-request method has been read. */
  private boolean isRead;

  JsonRequests(JsonMethod<Q, ?> method, JsonReader reader, RequestBodyBuffer text) {
    this.method = method;
    this.reader = reader;
    this.text = text;
  }

  /**
   * A parse result.
   *
   * @param request null if invalid
   * @param status the reason
   */
  record Read<T>(@Nullable T request, Status status) {}

  /** Adds text. Returns why it cannot, or null. */
  @Nullable EtcdError add(ByteBuf bytes) {
    return text.add(bytes);
  }

  /** Records that the body is complete. */
  void complete() {
    isComplete = true;
  }

  boolean isComplete() {
    return isComplete;
  }

  /** Returns the next request, or null when there is none, or none yet. */
  @Nullable Read<Q> next() {
    if (method.takesStream()) {
      ByteBuf json = text.nextObject(isComplete);
      return json == null ? null : read(json);
    }
    if (isRead || !isComplete) {
      return null;
    }
    isRead = true;
    return read(text.all());
  }

  /** Returns whether parsing the request would delay the event loop's other connections. */
  boolean isLong() {
    return !method.takesStream() && text.all().readableBytes() >= JsonAnswers.LARGE_BYTES;
  }

  /** Removes and returns the text of the single request, for {@link #readAll}. */
  ByteBuf takeAll() {
    isRead = true;
    return text.all().retain();
  }

  /** Parses the removed text of a request. Any thread. */
  Read<Q> readAll(ByteBuf json) {
    try {
      return read(json);
    } finally {
      json.release();
    }
  }

  private Read<Q> read(ByteBuf json) {
    try {
      Message message = reader.read(method.request(), new ByteBufInputStream(json));
      return new Read<>(method.asRequest(message), Status.OK);
    } catch (JsonProcessingException e) {
      return new Read<>(null, Status.INVALID_ARGUMENT.withDescription(JsonReader.problem(e)));
    } catch (IOException | RuntimeException e) {
      LOG.error("a JSON request failed unexpectedly", e);
      return new Read<>(null, ExceptionInterceptor.INTERNAL);
    }
  }

  void release() {
    text.release();
  }
}
