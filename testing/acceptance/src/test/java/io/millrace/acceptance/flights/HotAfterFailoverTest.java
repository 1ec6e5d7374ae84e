package io.millrace.acceptance.flights;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.PreferredLeaders;
import io.millrace.acceptance.harness.Suite;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A new leader has counted nothing. That must not make the other leaders' partitions hot.
@OnlyMillrace
class HotAfterFailoverTest {
  private static final String TOPIC = "flights";
  private static final String TRUE_SHARE = "Partition 1 takes 28 % where 17 % would be even";

  @RegisterExtension
  static final LocalCluster CLUSTER =
      new LocalCluster(Suite.scratchDirectory("hot-failover"), PreferredLeaders.DISABLED);

  @Test
  void allPartitionsAreCountedAnewWhenOneHasANewLeader() {
    CLUSTER.millrace("topic", "create", TOPIC, "--partitions", "6", "-r", "3");
    writeFlights();
    assertThat(hot()).contains(TRUE_SHARE);

    CLUSTER.kill(3);
    awaitNothingCounted(6);
    writeFlights();
    assertThat(hot()).contains(TRUE_SHARE);

    CLUSTER.restart(3);
    CLUSTER.millrace("topic", "alter", TOPIC, "--partitions", "12");
    awaitNothingCounted(12);
  }

  private static void awaitNothingCounted(int partitions) {
    Await.untilAsserted(
        "all leaders count anew",
        () -> assertThat(hot()).contains("No recent traffic in " + partitions));
  }

  private static String hot() {
    return CLUSTER.millrace("topic", "hot", TOPIC);
  }

  private static void writeFlights() {
    try (Clients clients = new Clients(CLUSTER.bootstrap());
        Producer<String, String> producer = clients.producer("linger.ms", 100)) {
      for (Flights.Event flight : Flights.ALL) {
        producer.send(new ProducerRecord<>(TOPIC, flight.key(), flight.value()));
      }
    }
  }
}
