package io.millrace.runtime.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Errors;
import java.net.ConnectException;
import org.junit.jupiter.api.Test;

final class TransportTest {

  /// No local address is left for the connection: the same class, another number.
  private static final int EADDRNOTAVAIL = 99;

  @Test
  void aRefusalIsToldByItsNumber() {
    assumeTrue(Epoll.isAvailable());
    assertThat(Transport.EPOLL.isRefusal(failure(Errors.ERROR_ECONNREFUSED_NEGATIVE))).isTrue();
    assertThat(Transport.EPOLL.isRefusal(failure(-EADDRNOTAVAIL))).isFalse();
  }

  private static ConnectException failure(int number) {
    return catchThrowableOfType(
        ConnectException.class, () -> Errors.handleConnectErrno("finishConnect", number));
  }
}
