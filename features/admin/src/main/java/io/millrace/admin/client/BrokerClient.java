package io.millrace.admin.client;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.DefaultHostResolver;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/// Sends requests to several brokers at once and waits for their answers. One thread at a time.
public final class BrokerClient implements AutoCloseable {

  private static final int CONNECT_POLL_MS = 20;
  private static final String CLIENT_ID = "millrace-console";

  private final Metrics metrics = new Metrics();
  private final ManualMetadataUpdater nodes = new ManualMetadataUpdater();
  private final NetworkClient client;
  private final int timeoutMs;

  /// @param connection Kafka's settings of a client
  public BrokerClient(Map<String, Object> connection, int timeoutMs) {
    this.timeoutMs = timeoutMs;
    Map<String, Object> settings = new HashMap<>(connection);
    settings.put(CommonClientConfigs.CLIENT_ID_CONFIG, CLIENT_ID);
    settings.put(ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
    settings.put(ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
    client =
        ClientUtils.createNetworkClient(
            new ConsumerConfig(settings),
            List.of(),
            CLIENT_ID,
            metrics,
            "console",
            new LogContext("[console] "),
            new ApiVersions(),
            Time.SYSTEM,
            1,
            timeoutMs,
            null,
            nodes,
            new DefaultHostResolver(),
            null,
            null);
  }

  /// @return answers of the brokers that gave one in time
  /// @throws IOException where the cluster does not let this client in
  public <R extends AbstractResponse> Map<Node, R> ask(
      Map<Node, ? extends AbstractRequest.Builder<?>> requests, Class<R> type)
      throws IOException, InterruptedException {
    nodes.setNodes(new ArrayList<>(requests.keySet()));
    Map<Node, R> answers = new HashMap<>();
    Set<Node> toAsk = new HashSet<>(requests.keySet());
    Map<String, Node> asked = new HashMap<>();
    long deadlineMs = System.currentTimeMillis() + timeoutMs;
    while (!toAsk.isEmpty() || !asked.isEmpty()) {
      long nowMs = System.currentTimeMillis();
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      if (nowMs >= deadlineMs) {
        break;
      }
      for (Node node : List.copyOf(toAsk)) {
        if (client.ready(node, nowMs)) {
          AbstractRequest.Builder<?> request = requests.get(node);
          client.send(client.newClientRequest(node.idString(), request, nowMs, true), nowMs);
          toAsk.remove(node);
          asked.put(node.idString(), node);
        } else if (client.connectionFailed(node)) {
          refuse(client.authenticationException(node));
          toAsk.remove(node);
        }
      }
      if (toAsk.isEmpty() && asked.isEmpty()) {
        break;
      }
      // A connection that has to be tried again makes no event.
      long waitMs = toAsk.isEmpty() ? deadlineMs - nowMs : CONNECT_POLL_MS;
      for (ClientResponse response : client.poll(waitMs, nowMs)) {
        Node node = asked.remove(response.destination());
        if (node != null && response.hasResponse()) {
          answers.put(node, type.cast(response.responseBody()));
        }
      }
    }
    asked.keySet().forEach(client::disconnect);
    return answers;
  }

  private static void refuse(@Nullable AuthenticationException refused) throws IOException {
    if (refused != null) {
      throw new IOException(
          "The cluster rejected the console's connection: " + refused.getMessage(), refused);
    }
  }

  @Override
  public void close() {
    client.close();
    metrics.close();
  }
}
