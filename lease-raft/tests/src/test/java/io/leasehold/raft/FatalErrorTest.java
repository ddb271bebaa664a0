package io.leasehold.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.state.StateStoreException;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;

class FatalErrorTest {
  @Test
  void storageFailureNeedsNoTrace() {
    FatalError error = FatalError.of("cannot write", new StateStoreException("the disk is full"));
    assertThat(error.line()).isEqualTo("cannot write: the disk is full");
    assertThat(error.unexpectedCause()).isNull();
  }

  @Test
  void expectedExceptionWithoutAMessageIsNamed() {
    FatalError error = FatalError.of("cannot write", new ClosedChannelException());
    assertThat(error.line()).isEqualTo("cannot write: java.nio.channels.ClosedChannelException");
    assertThat(error.unexpectedCause()).isNull();
  }

  @Test
  void errorOfTheJvmKeepsItsTrace() {
    Error cause = new StackOverflowError();
    FatalError error = FatalError.of("cannot apply", cause);
    assertThat(error.line()).isEqualTo("cannot apply: java.lang.StackOverflowError");
    assertThat(error.unexpectedCause()).isSameAs(cause);
  }
}
