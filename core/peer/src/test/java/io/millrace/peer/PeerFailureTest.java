package io.millrace.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.peer.PeerFailure.Kind;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import org.junit.jupiter.api.Test;

final class PeerFailureTest {

  @Test
  void aRefusalIsOneInEveryLanguage() {
    assertThat(PeerFailure.whileConnecting(new ConnectException("Verbindungsaufbau abgelehnt")))
        .returns(Kind.REFUSED, PeerFailure::kind);
    assertThat(PeerFailure.whileConnecting(new ConnectException(null)))
        .returns(Kind.REFUSED, PeerFailure::kind);
  }

  @Test
  void otherReasonsAreNoRefusalWhateverTheySay() {
    assertThat(PeerFailure.whileConnecting(new SocketException("refused by a filter")))
        .returns(Kind.UNREACHABLE, PeerFailure::kind);
    assertThat(PeerFailure.whileConnecting(new SocketTimeoutException("no answer")))
        .returns(Kind.UNREACHABLE, PeerFailure::kind);
    assertThat(PeerFailure.whileConnecting(new NoRouteToHostException()))
        .returns(Kind.UNREACHABLE, PeerFailure::kind);
    assertThat(PeerFailure.whileConnecting(null)).returns(Kind.UNREACHABLE, PeerFailure::kind);
  }
}
