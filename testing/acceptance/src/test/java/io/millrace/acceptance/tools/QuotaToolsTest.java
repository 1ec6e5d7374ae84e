package io.millrace.acceptance.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.KafkaTool;
import io.millrace.acceptance.harness.Program;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `kafka-configs` gives clients quotas: who wants more is slowed down, and the others go on.
class QuotaToolsTest {

  private static final int RECORD_BYTES = 100_000;

  /// Bytes a second of each greedy client. Ten seconds' worth may be used at once.
  private static final int RATE = 100_000;

  /// Needs four seconds more than what may be used at once.
  private static final int RECORDS = 14;

  private static final long LEAST_NANOS = 3_000_000_000L;

  @RegisterExtension static final Broker broker = Broker.judged();

  private static void configure(String change, String type, String name, String quotas) {
    List<String> words = new ArrayList<>(List.of("--alter", change, quotas, "--entity-type", type));
    words.addAll(name.isEmpty() ? List.of("--entity-default") : List.of("--entity-name", name));
    KafkaTool.CONFIGS.against(broker, words.toArray(String[]::new));
  }

  private static double metric(Map<MetricName, ? extends Metric> metrics, String name) {
    return metrics.entrySet().stream()
        .filter(metric -> metric.getKey().name().equals(name))
        .map(metric -> (Double) metric.getValue().metricValue())
        .filter(value -> !value.isNaN())
        .mapToDouble(Double::doubleValue)
        .max()
        .orElse(0);
  }

  private static void write(Producer<String, String> producer, String topic, int records) {
    for (int i = 0; i < records; i++) {
      assertThat(producer.send(new ProducerRecord<>(topic, "x".repeat(RECORD_BYTES))))
          .succeedsWithin(Await.PATIENCE);
    }
  }

  @Test
  void aGreedyProducerIsHeldToItsRateAndAGoodOneGoesOn() {
    configure("--add-config", "clients", "greedy-producer", "producer_byte_rate=" + RATE);
    String topic = broker.clients().topic("quota-produce", 1);
    try (Producer<String, String> greedy =
            broker.clients().producer("client.id", "greedy-producer");
        Producer<String, String> good = broker.clients().producer("client.id", "good-producer")) {
      long from = System.nanoTime();
      write(greedy, topic, RECORDS);
      write(good, topic, 2 * RECORDS);
      write(greedy, topic, 1);
      assertThat(System.nanoTime() - from).isGreaterThan(LEAST_NANOS);
      assertThat(metric(greedy.metrics(), "produce-throttle-time-max")).isPositive();
      assertThat(metric(good.metrics(), "produce-throttle-time-max")).isZero();
    }
  }

  @Test
  void aGreedyConsumerGetsEverythingAtItsRate() {
    configure("--add-config", "clients", "greedy-consumer", "consumer_byte_rate=" + RATE);
    String topic = broker.clients().topic("quota-consume", 1);
    try (Producer<String, String> producer = broker.clients().producer()) {
      write(producer, topic, RECORDS);
    }
    long from = System.nanoTime();
    try (Consumer<String, String> consumer =
        broker.clients().consumer("client.id", "greedy-consumer", "group.id", topic)) {
      consumer.subscribe(List.of(topic));
      int[] read = {0};
      Await.untilTrue(
          "everything is read",
          () -> {
            read[0] += consumer.poll(Duration.ofMillis(100)).count();
            return read[0] == RECORDS;
          });
      assertThat(metric(consumer.metrics(), "fetch-throttle-time-max")).isPositive();
    }
    assertThat(System.nanoTime() - from).isGreaterThan(LEAST_NANOS);
  }

  /// librdkafka leaves the waiting to the broker.
  @Test
  void kcatIsHeldToItsRateToo() {
    configure("--add-config", "clients", "greedy-kcat", "consumer_byte_rate=" + RATE);
    String topic = broker.clients().topic("quota-kcat", 1);
    try (Producer<String, String> producer = broker.clients().producer()) {
      write(producer, topic, RECORDS);
    }
    String common = "-C -e -q -o beginning -f %S\\n -b " + broker.bootstrap() + " -t " + topic;
    long from = System.nanoTime();
    assertThat(kcat(common + " -X client.id=greedy-kcat")).hasSize(RECORDS);
    assertThat(System.nanoTime() - from).isGreaterThan(LEAST_NANOS);
  }

  private static List<String> kcat(String arguments) {
    return Program.ofSystem("kcat", "kcat", arguments.split(" ")).run().expectSuccess().lines();
  }

  @Test
  void whoMakesTooManyPartitionsIsToldToWait() {
    configure("--add-config", "clients", "greedy-admin", "controller_mutation_rate=1");
    Map<String, Object> config =
        Map.of("bootstrap.servers", broker.bootstrap(), "client.id", "greedy-admin");
    CreateTopicsOptions impatient = new CreateTopicsOptions().retryOnQuotaViolation(false);
    try (Admin admin = Admin.create(config)) {
      Clients.get(
          admin
              .createTopics(List.of(new NewTopic("quota-partitions-a", 15, (short) 1)), impatient)
              .all());
      assertThat(
              admin
                  .createTopics(
                      List.of(new NewTopic("quota-partitions-b", 1, (short) 1)), impatient)
                  .all())
          .failsWithin(Await.PATIENCE)
          .withThrowableThat()
          .withCauseInstanceOf(ThrottlingQuotaExceededException.class);
    }
  }

  @Test
  void quotasAreShownAndTakenAwayAgain() {
    configure("--add-config", "users", "", "producer_byte_rate=5000000,request_percentage=200");
    configure("--add-config", "ips", "127.0.0.9", "connection_creation_rate=100");
    assertThat(KafkaTool.CONFIGS.against(broker, "--describe", "--entity-type", "users"))
        .contains("Quota configs for the default user-principal")
        .contains("producer_byte_rate=5000000.0")
        .contains("request_percentage=200.0");
    assertThat(KafkaTool.CONFIGS.against(broker, "--describe", "--entity-type", "ips"))
        .contains("127.0.0.9")
        .contains("connection_creation_rate=100.0");
    configure("--delete-config", "users", "", "producer_byte_rate,request_percentage");
    assertThat(KafkaTool.CONFIGS.against(broker, "--describe", "--entity-type", "users"))
        .doesNotContain("producer_byte_rate");
  }

  /// `millrace quota` and `kafka-configs` read each other's quotas.
  @Test
  void millraceQuotaDoesTheSame() {
    assertThat(
            quota("set", "user", "ann", "client", "default", "producer_byte_rate=1.5MB")
                .expectSuccess()
                .out())
        .startsWith("set  user ann client default producer_byte_rate=1500000");
    assertThat(
            KafkaTool.CONFIGS.against(
                broker,
                "--describe",
                "--entity-type",
                "users",
                "--entity-name",
                "ann",
                "--entity-type",
                "clients",
                "--entity-default"))
        .contains("producer_byte_rate=1500000.0");
    assertThat(quota("list", "user", "ann").expectSuccess().lines())
        .containsExactly("user ann client default producer_byte_rate=1500000");
    assertThat(quota("list", "user", "ann", "--json").expectSuccess().out())
        .contains("\"user\":\"ann\",\"client-id\":null")
        .contains("\"producer_byte_rate\":1500000");
    assertThat(quota("delete", "user", "ann", "client", "default").expectSuccess().out())
        .startsWith("deleted  user ann client default");
    assertThat(quota("delete", "user", "ann", "client", "default").exitCode()).isEqualTo(1);
    assertThat(quota("list", "user", "ann").expectSuccess().out()).isBlank();
  }

  private static Program.Ended quota(String... words) {
    List<String> all = new ArrayList<>(List.of("quota"));
    all.addAll(List.of(words));
    all.addAll(List.of("-b", broker.bootstrap()));
    return Commands.run(all);
  }
}
