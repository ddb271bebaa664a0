package io.leasehold.server.fake;

import static io.leasehold.core.Polling.await;
import static io.leasehold.core.Polling.holdsSoon;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Drives the client side of one gRPC stream, and queues its responses.
 *
 * @param <Q> the request type
 * @param <A> the response type
 */
public class ClientStream<Q, A> implements ClientResponseObserver<Q, A> {
  private final BlockingQueue<A> answers = new LinkedBlockingQueue<>();
  private final boolean isReading;
  private volatile @Nullable Status end;
  private ClientCallStreamObserver<Q> requests;

  /**
   * @param isReading false if no response is to be read before {@link #read}
   */
  protected ClientStream(boolean isReading) {
    this.isReading = isReading;
  }

  /** Opens a stream, sends one request, and returns its response. */
  public static <Q, A> A askOnce(Function<StreamObserver<A>, StreamObserver<Q>> method, Q request) {
    ClientStream<Q, A> stream = new ClientStream<>(true);
    method.apply(stream).onNext(request);
    A answer = stream.next();
    stream.halfClose();
    return answer;
  }

  /** Returns an interceptor that adds a header to each call. */
  public static ClientInterceptor header(String name, String value) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /** Returns a stub whose calls fail while the member knows no leader. */
  public static <S extends AbstractStub<S>> S requiringLeader(S stub) {
    return stub.withInterceptors(header("hasleader", "true"));
  }

  protected final void write(Q request) {
    requests.onNext(request);
  }

  public void read(int count) {
    requests.request(count);
  }

  /** Sends requests until the member reads no more, and returns how many it has sent. */
  public int sendUntilBlocked(Runnable send) {
    int limit = 2_000_000;
    int sent = 0;
    while (sent < limit && (requests.isReady() || holdsSoon(requests::isReady))) {
      send.run();
      sent++;
    }
    assertThat(sent).isLessThan(limit);
    return sent;
  }

  public void halfClose() {
    requests.onCompleted();
  }

  /** Cancels the call. */
  public void abandon() {
    requests.cancel("the test gave up", null);
  }

  /** Waits for the next response. */
  public A next() {
    try {
      A answer = answers.poll(10, TimeUnit.SECONDS);
      assertThat(answer).as("a response; the stream's end: %s", end).isNotNull();
      return answer;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  /** Returns how many responses wait to be taken by {@link #next}. */
  public int answered() {
    return answers.size();
  }

  /** Waits for the end of the stream. */
  public Status end() {
    return await("the end of the stream").until(() -> end, Objects::nonNull);
  }

  /** Waits for the end of the stream, and checks its status. */
  public void assertEnds(Status.Code code, String text) {
    assertThat(end().getCode()).isEqualTo(code);
    assertThat(end().getDescription()).isEqualTo(text);
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<Q> stream) {
    requests = stream;
    if (!isReading) {
      stream.disableAutoRequestWithInitial(0);
    }
  }

  @Override
  public void onNext(A answer) {
    answers.add(answer);
  }

  @Override
  public void onError(Throwable cause) {
    end = Status.fromThrowable(cause);
  }

  @Override
  public void onCompleted() {
    end = Status.OK;
  }
}
