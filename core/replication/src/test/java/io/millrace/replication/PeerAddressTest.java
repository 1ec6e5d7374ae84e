package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.fetcher.FetcherHost;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.junit.jupiter.api.Test;

/// Where a follower looks for its leader: at the listener of brokers (`inter.broker.listener.name`)
/// and nowhere else, as Kafka's. Another listener may ask for other security, or be for clients of
/// another network.
class PeerAddressTest {

  private final VirtualWorld world = VirtualWorld.builder(1).build();
  private final VirtualNode node = world.node("broker");

  private Partitions brokerThatKnows(RegisterBrokerRecord registered) throws IOException {
    InformedBroker broker = new InformedBroker(world, node, "REPLICATION");
    broker.learn(registered);
    return broker.partitions;
  }

  private static RegisterBrokerRecord broker(int id, String... listeners) {
    return InformedBroker.registration(id, "host-" + id, listeners).setBrokerEpoch(5);
  }

  @Test
  void aLeaderIsFetchedFromAtTheListenerOfBrokers() throws IOException {
    Partitions partitions = brokerThatKnows(broker(2, "CLIENTS", "REPLICATION"));

    assertThat(partitions.fetcherHost().addressOf(2))
        .isEqualTo(new FetcherHost.Address("host-2", 9093, 5));
  }

  @Test
  void aLeaderWithoutThatListenerIsNotReachedAtAnotherOne() throws IOException {
    Partitions partitions = brokerThatKnows(broker(2, "CLIENTS"));

    assertThat(partitions.fetcherHost().addressOf(2)).isNull();
    assertThat(
            partitions
                .fetcherHost()
                .connectionTo(2, node.loops().getFirst(), "replica-fetcher-", 1))
        .isNull();
    assertThat(partitions.fetcherHost().addressOf(3)).as("unknown").isNull();
  }
}
