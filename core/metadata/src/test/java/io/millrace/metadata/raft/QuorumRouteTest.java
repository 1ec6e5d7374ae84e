package io.millrace.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.peer.Peers;
import io.millrace.runtime.World;
import io.millrace.virtual.VirtualWorld;
import java.util.List;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.raft.RaftResponse;
import org.junit.jupiter.api.Test;

/// A node whose configuration prefers the listener NEW, while its metadata log may know only OLD.
class QuorumRouteTest {

  private static final Node VOTER_BY_OLD = new Node(2, "n2", 9093);

  private final World node = VirtualWorld.builder(1).build().node("n1");
  private final QuorumRoute route =
      new QuorumRoute(List.of(new Peers(node, "NEW"), new Peers(node, "OLD")));

  private void know(String... listeners) {
    route.choose(listener -> List.of(listeners).contains(listener.value()));
  }

  @Test
  void theFirstListenerWithAddressesIsTaken() {
    know("OLD");
    assertThat(route.to(VOTER_BY_OLD).listener()).isEqualTo("OLD");
    know("OLD", "NEW");
    assertThat(route.listener().value()).isEqualTo("NEW");
  }

  @Test
  void withoutAnyAddressThePreferredListenerIsTaken() {
    know("OLD");
    know();
    assertThat(route.listener().value()).isEqualTo("NEW");
  }

  @Test
  void aBootstrapServerIsAskedByThePreferredListener() {
    know("OLD");
    assertThat(route.to(new Node(-2, "n2", 9094)).listener()).isEqualTo("NEW");
  }

  @Test
  void aLateAnswerIsReadByTheListenerThatWasAsked() {
    know("OLD");
    route.to(VOTER_BY_OLD);
    know("OLD", "NEW");

    route.onMessage(new RaftResponse.Inbound(1, new FetchResponseData(), VOTER_BY_OLD));
    assertThat(route.listener().value()).isEqualTo("OLD");
    know("OLD", "NEW");
    assertThat(route.listener().value()).isEqualTo("NEW");
  }
}
