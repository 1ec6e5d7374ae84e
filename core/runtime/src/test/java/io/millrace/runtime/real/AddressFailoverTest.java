package io.millrace.runtime.real;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.ConnectException;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AddressFailoverTest {

  private static final InetAddress FIRST = InetAddress.ofLiteral("127.0.0.2");
  private static final InetAddress SECOND = InetAddress.ofLiteral("127.0.0.3");
  private static final Throwable REFUSED = new ConnectException();
  private static final Throwable TIMED_OUT = new SocketTimeoutException();

  private final AddressFailover failover = new AddressFailover();

  @Test
  void startsWithTheAddressThatConnectedLast() {
    assertThat(connect(Map.of(FIRST, TIMED_OUT))).containsExactly(FIRST, SECOND);
    assertThat(connect(Map.of(FIRST, TIMED_OUT))).containsExactly(SECOND);
    assertThat(connect(Map.of(SECOND, REFUSED))).containsExactly(SECOND, FIRST);
  }

  @Test
  void reportsARefusalOnlyIfNoAddressTimedOut() {
    assertThat(connect(Map.of(FIRST, REFUSED, SECOND, REFUSED))).endsWith(SECOND, REFUSED);
    assertThat(connect(Map.of(FIRST, REFUSED, SECOND, TIMED_OUT))).endsWith(SECOND, TIMED_OUT);
    assertThat(connect(Map.of(FIRST, TIMED_OUT, SECOND, REFUSED))).endsWith(SECOND, TIMED_OUT);
  }

  /// Returns the addresses that were tried, followed by the reported failure.
  private List<Object> connect(Map<InetAddress, Throwable> failures) {
    List<Object> events = new ArrayList<>();
    failover.connect(
        "host:1",
        List.of(FIRST, SECOND),
        (address, onConnected, onFailure) -> {
          events.add(address);
          Optional.ofNullable(failures.get(address)).ifPresentOrElse(onFailure, onConnected);
        },
        events::add);
    return events;
  }
}
