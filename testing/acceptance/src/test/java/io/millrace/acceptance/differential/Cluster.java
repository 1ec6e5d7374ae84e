package io.millrace.acceptance.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.wire.Connection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/// A client of two brokers that sends one request at a time, in the version that the test chooses.
final class Cluster implements AutoCloseable {
  static final List<Integer> BROKERS = List.of(1, 2);

  private static final String BARRIER = "barrier";
  private static final String COUNTER = "index.interval.bytes";
  private static final Duration PAUSE = Duration.ofMillis(5);

  /// Errors that depend on timing alone, and that every client retries.
  private static final Set<Errors> TRANSIENT =
      Set.of(
          Errors.COORDINATOR_NOT_AVAILABLE,
          Errors.COORDINATOR_LOAD_IN_PROGRESS,
          Errors.NOT_COORDINATOR,
          Errors.CONCURRENT_TRANSACTIONS);

  private final List<Connection> connections = new ArrayList<>();
  private final Map<String, Uuid> topicIds = new HashMap<>();
  private final Normalizer normalizer = new Normalizer();
  private int counter;

  /// Returns when both brokers are ready.
  Cluster(List<String> addresses) {
    for (String address : addresses) {
      connections.add(
          Await.until(
              address + " listens",
              Duration.ofMinutes(3),
              () -> new Connection(address),
              _ -> true));
    }
    for (int broker : BROKERS) {
      await(
          "both brokers have joined",
          () -> send(broker, Requests.metadata(BARRIER), 12),
          metadata -> metadata.path("brokers").size() == BROKERS.size());
    }
    send(1, Requests.createTopic(BARRIER, List.of(List.of(1)), Map.of()), 7);
    coordinator(CoordinatorType.GROUP, BARRIER);
    coordinator(CoordinatorType.TRANSACTION, BARRIER);
    awaitMetadata();
  }

  static <T> T await(String what, Callable<T> probe, Predicate<? super T> condition) {
    return Await.until(what, Await.PATIENCE, PAUSE, probe, condition);
  }

  Normalizer normalizer() {
    return normalizer;
  }

  /// The response, without what identifies this cluster.
  ObjectNode send(int broker, ApiMessage request, int version) {
    return normalizer.normalize(exchange(broker, request, version), (short) version);
  }

  AbstractResponse exchange(int broker, ApiMessage request, int version) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    var header = new RequestHeader(api, (short) version, "differential", 1);
    ByteBuffer body =
        RequestUtils.serialize(header.data(), header.headerVersion(), request, (short) version);
    byte[] frame =
        ByteBuffer.allocate(4 + body.remaining()).putInt(body.remaining()).put(body).array();
    Connection connection = connections.get(broker - 1);
    return await(
        "a final response to " + api,
        () -> {
          try {
            connection.sendBytes(frame);
            return connection.receive(api, (short) version, 1);
          } catch (IOException | RuntimeException e) {
            throw new AssertionError("no response to version " + version + " of " + request, e);
          }
        },
        response -> Collections.disjoint(response.errorCounts().keySet(), TRANSIENT));
  }

  int coordinator(CoordinatorType type, String key) {
    var request = new FindCoordinatorRequestData().setKeyType(type.id()).setKey(key);
    return send(1, request, 3).path("nodeId").asInt();
  }

  Uuid topicId(String topic) {
    return topicIds.computeIfAbsent(
        topic,
        _ ->
            ((MetadataResponseData) exchange(1, Requests.metadata(topic), 12).data())
                .topics()
                .find(topic)
                .topicId());
  }

  /// Waits until both brokers have applied all changes so far.
  ///
  /// Kafka describes an image before its logs and partitions use it, but it applies images one at a
  /// time. So an image is in effect once a change from a later image is visible.
  void awaitMetadata() {
    for (int image = 0; image < 2; image++) {
      String value = Integer.toString(++counter);
      send(1, Requests.alterConfigs(BARRIER, Requests.change(OpType.SET, COUNTER, value)), 1);
      for (int broker : BROKERS) {
        await(
            "broker " + broker + " has the latest metadata",
            () -> send(broker, Requests.describeConfigs(BARRIER, List.of(COUNTER)), 4),
            (JsonNode configs) -> configs.findValuesAsText("value").contains(value));
      }
    }
  }

  @Override
  public void close() {
    try {
      for (Connection connection : connections) {
        connection.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
