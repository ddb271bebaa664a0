package io.leasehold.server.fake;

import io.grpc.stub.ServerCallStreamObserver;

/**
 * Fakes a call whose client is always ready and never cancels. Tests decide how responses are
 * handled.
 */
public abstract class FakeCall<T> extends ServerCallStreamObserver<T> {
  @Override
  public void onError(Throwable cause) {
    throw new AssertionError(cause);
  }

  @Override
  public void onCompleted() {}

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void setOnReadyHandler(Runnable handler) {}

  @Override
  public boolean isCancelled() {
    return false;
  }

  @Override
  public void setOnCancelHandler(Runnable handler) {}

  @Override
  public void setOnCloseHandler(Runnable handler) {}

  @Override
  public void setCompression(String compression) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void disableAutoInboundFlowControl() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void disableAutoRequest() {}

  @Override
  public void request(int count) {}

  @Override
  public void setMessageCompression(boolean enable) {
    throw new UnsupportedOperationException();
  }
}
