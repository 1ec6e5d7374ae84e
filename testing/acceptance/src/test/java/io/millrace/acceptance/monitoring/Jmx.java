package io.millrace.acceptance.monitoring;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.Software;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/// Gives a node the Prometheus JMX exporter and a JMX port, and reads its MBeans through both.
final class Jmx {
  private static final String NAME = "measured";
  private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule";

  /// Keeps each name as the exporter's rules see it, in which the order of keys matters.
  private static final String RULES =
      """
      includeObjectNames: ['kafka.*:*']
      rules:
        - pattern: '^([^<]+<[^>]*>)<>([^:]+): '
          name: mbean
          labels: {name: '$1$2'}
      """;

  private static final Pattern SAMPLE = Pattern.compile("(?m)^mbean\\{name=\"(.*)\"} (\\S+)$");

  private Jmx() {}

  /// Starts the node, and does not wait.
  static void start(NodeProcess node, Software software) throws IOException {
    Path agent = Suite.target().resolve("clients/jmx-exporter/jmx_prometheus_javaagent-1.0.1.jar");
    Path rules = Files.writeString(node.directory().resolve("rules.yml"), RULES);
    String remote = " -Dcom.sun.management.jmxremote.";
    String listeners = "PLAINTEXT://" + node.bootstrap() + ",SASL://" + node.address("SASL");
    node.with("listeners", listeners + ",CONTROLLER://" + node.controller())
        .with("advertised.listeners", listeners)
        .with(
            "listener.security.protocol.map",
            "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:SASL_PLAINTEXT")
        .with("sasl.enabled.mechanisms", "PLAIN")
        .with("listener.name.sasl.plain.sasl.jaas.config", PLAIN + " required user_a=\"right\";")
        .with("num.network.threads", "1")
        // Kafka updates RetentionSizeInPercent only when it checks retention.
        .with("log.initial.task.delay.ms", "1000")
        .with("log.retention.check.interval.ms", "1000")
        .jvmOptions(
            "-XX:TieredStopAtLevel=1 -Djava.rmi.server.hostname=127.0.0.1"
                + " -javaagent:%s=127.0.0.1:%s:%s".formatted(agent, node.port("EXPORTER"), rules)
                + String.join(remote, "", "host=127.0.0.1", "authenticate=false", "ssl=false")
                + String.join(
                    remote, "", "port=" + node.port("JMX"), "rmi.port=" + node.port("JMX")))
        .formattedByKafka()
        .start(software);
  }

  /// Records, a rejected batch, a late transaction, a commit and a wrong password.
  static void runLoad(NodeProcess node) {
    Clients clients = node.awaitBrokers(1).clients();
    var configs = Map.of("max.message.bytes", "1000", "retention.bytes", "100000");
    clients.create(new NewTopic(NAME, 1, (short) 1).configs(configs));
    var client = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, NAME));
    var quota = new ClientQuotaAlteration(client, List.of(new Op("producer_byte_rate", 1e8)));
    get(clients.admin().alterClientQuotas(List.of(quota)).all());
    Await.until("the partition has a leader", () -> clients.readAll(NAME), List::isEmpty);

    try (Producer<String, String> producer =
        clients.producer("client.id", NAME, "enable.idempotence", false, "linger.ms", 0)) {
      for (int i = 0; i < 50; i++) {
        get(producer.send(new ProducerRecord<>(NAME, "x".repeat(100))));
      }
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>(NAME, "x".repeat(2_000))).get())
          .hasCauseInstanceOf(RecordTooLargeException.class);
    }
    assertThat(clients.readAll(NAME)).hasSize(50);
    try (Consumer<String, String> consumer = clients.consumer("group.id", NAME)) {
      consumer.commitSync(
          Map.of(new TopicPartition(NAME, 0), new OffsetAndMetadata(50)), Await.PATIENCE);
    }
    var transactional =
        clients.producer("transactional.id", NAME, "transaction.timeout.ms", 900_000);
    transactional.initTransactions();
    transactional.beginTransaction();
    long anHourAgoMs = System.currentTimeMillis() - 3_600_000;
    get(transactional.send(new ProducerRecord<>(NAME, 0, anHourAgoMs, "key", "open")));
    // Without a timeout, closing leaves the transaction open.
    transactional.close(Duration.ZERO);
    failToAuthenticate(node);
  }

  private static void failToAuthenticate(NodeProcess node) {
    Map<String, Object> security =
        Map.of(
            "security.protocol", "SASL_PLAINTEXT",
            "sasl.mechanism", "PLAIN",
            "sasl.jaas.config", PLAIN + " required username=\"a\" password=\"wrong\";");
    try (Clients stranger = new Clients(node.address("SASL"), security)) {
      assertThatThrownBy(() -> stranger.admin().listTopics().names().get())
          .hasCauseInstanceOf(SaslAuthenticationException.class);
    }
  }

  /// The exporter's samples, by `DOMAIN<KEYS>ATTRIBUTE`.
  static Map<String, Double> scrape(NodeProcess node) throws IOException {
    Map<String, Double> samples = new HashMap<>();
    SAMPLE
        .matcher(Prometheus.scrape(node.port("EXPORTER"), ""))
        .results()
        .forEach(sample ->
            samples.put(
                // Each node has its own directory, and Kafka numbers processors across listeners.
                sample.group(1).replaceFirst("(logDirectory=|networkProcessor=)[^>]+", "$1"),
                Double.valueOf(sample.group(2).replace("Inf", "Infinity"))));
    return samples;
  }

  @SuppressWarnings("BanJNDI") // The test has started this registry.
  static JMXConnector connect(NodeProcess node) throws IOException {
    String url = "service:jmx:rmi:///jndi/rmi://" + node.address("JMX") + "/jmxrmi";
    return JMXConnectorFactory.connect(new JMXServiceURL(url));
  }
}
