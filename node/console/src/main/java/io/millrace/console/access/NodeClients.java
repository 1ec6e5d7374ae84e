package io.millrace.console.access;

import io.millrace.admin.client.ClusterClients;
import io.millrace.security.NodeCredentials;
import io.millrace.security.TlsProperties;
import io.millrace.server.NodeView;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.BrokerRegistration;

/// Clients that come to the brokers as this node does: by the nodes' own listener, with the node's
/// certificate, password, token or ticket.
public final class NodeClients implements ClusterClients, AutoCloseable {

  private static final int TIMEOUT_MS = 8_000;
  private static final Duration IDLE = Duration.ofMinutes(10);

  private final NodeView node;
  private final IdleClient<Admin> admin =
      new IdleClient<>(IDLE, this::open, open -> open.close(Duration.ZERO));

  private List<X509Certificate> certificates = List.of();

  public NodeClients(NodeView node) {
    this.node = node;
  }

  @Override
  public Map<String, Object> connection() {
    ListenerName listener = node.config().listeners().interBroker();
    Map<String, ?> settings =
        node.config().values().valuesWithPrefixOverride(listener.configPrefix());
    SecurityProtocol protocol =
        node.config()
            .values()
            .effectiveListenerSecurityProtocolMap()
            .getOrDefault(listener, SecurityProtocol.PLAINTEXT);
    Map<String, Object> connection = new HashMap<>();
    connection.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, brokers(listener));
    connection.put(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, protocol.name);
    connection.put(CommonClientConfigs.CLIENT_ID_CONFIG, "console-" + node.config().nodeId());
    connection.put(CommonClientConfigs.METRIC_REPORTER_CLASSES_CONFIG, List.of());
    connection.put(CommonClientConfigs.ENABLE_METRICS_PUSH_CONFIG, false);
    if (protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL) {
      TlsProperties.forKafka(settings)
          .forEach((key, value) -> {
            if (value != null
                && key.startsWith("ssl.")
                && AdminClientConfig.configNames().contains(key)) {
              connection.put(key, value);
            }
          });
    }
    if (NodeCredentials.isNeeded(protocol)) {
      connection.putAll(NodeCredentials.clientSettings(listener, settings));
    }
    return connection;
  }

  /// This broker first: it is there.
  private List<String> brokers(ListenerName listener) {
    int self = node.config().nodeId();
    return node.image().cluster().brokers().values().stream()
        .sorted(Comparator.comparing((BrokerRegistration it) -> it.id() != self))
        .map(broker -> broker.listeners().get(listener.value()))
        .filter(Objects::nonNull)
        .map(it -> Utils.formatAddress(it.host(), it.port()))
        .collect(Collectors.toList());
  }

  private Map<String, Object> with(Map<String, Object> more) {
    Map<String, Object> settings = connection();
    settings.putAll(more);
    return settings;
  }

  @Override
  public synchronized Admin admin() {
    // Kafka's clients read their stores only once.
    List<X509Certificate> current = node.interBrokerCertificates();
    if (!current.equals(certificates)) {
      certificates = current;
      admin.close();
    }
    return admin.get();
  }

  private Admin open() {
    return Admin.create(
        with(
            Map.of(
                AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG,
                TIMEOUT_MS,
                AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG,
                TIMEOUT_MS / 2)));
  }

  @Override
  public Consumer<byte[], byte[]> consumer(Map<String, Object> more) {
    Map<String, Object> settings = with(more);
    settings.putIfAbsent(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    settings.putIfAbsent(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  @Override
  public Producer<byte[], byte[]> producer(Map<String, Object> more) {
    Map<String, Object> settings = with(more);
    settings.putIfAbsent(ProducerConfig.MAX_BLOCK_MS_CONFIG, TIMEOUT_MS);
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  /// Ends the shared clients; the next call makes others.
  @Override
  public void close() {
    admin.close();
  }
}
