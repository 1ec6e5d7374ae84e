package io.millrace.acceptance.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.network.RequestConvertToJson;

/// Removes from one cluster's responses what would also differ between two Kafka clusters, and the
/// wording of errors.
final class Normalizer {
  private static final Set<String> IGNORED =
      Set.of(
          "clusterId",
          "controllerId",
          "topicId",
          "host",
          "port",
          "throttleTimeMs",
          "errorMessage",
          "batchIndexErrorMessage");
  private static final Set<String> TIMES =
      Set.of("timestamp", "lastTimestamp", "logAppendTimeMs", "transactionStartTimeMs");

  private final long startMs = System.currentTimeMillis();
  private final List<Long> producerIds = new ArrayList<>();

  ObjectNode normalize(AbstractResponse response, short version) {
    var json = (ObjectNode) RequestConvertToJson.response(response, version);
    normalize("", json);
    return json;
  }

  /// The test knows a producer by the order in which its id appeared.
  int alias(long producerId) {
    if (producerId >= 0 && !producerIds.contains(producerId)) {
      producerIds.add(producerId);
    }
    return producerIds.indexOf(producerId);
  }

  long producerId(int alias) {
    return alias < 0 ? -1 : producerIds.get(alias);
  }

  String time(long timestampMs) {
    boolean current = timestampMs >= startMs && timestampMs <= System.currentTimeMillis();
    return current ? "now" : Long.toString(timestampMs);
  }

  private void normalize(String name, JsonNode node) {
    if (node instanceof ObjectNode object) {
      object.remove(IGNORED);
      for (var field : List.copyOf(object.properties())) {
        String key = field.getKey();
        JsonNode value = field.getValue();
        if (key.equals("producerId")) {
          object.put(key, alias(value.asLong()));
        } else if (key.equals("errorCode") || key.equals("partitionErrorCode")) {
          object.put(key, Errors.forCode(value.shortValue()).name());
        } else if (TIMES.contains(key)) {
          object.put(key, time(value.asLong()));
        } else {
          normalize(key, value);
        }
      }
    } else if (node instanceof ArrayNode array && !name.equals("replicaNodes")) {
      array.forEach(element -> normalize(name, element));
      List<JsonNode> sorted =
          array.valueStream().sorted(Comparator.comparing(JsonNode::toString)).toList();
      array.removeAll().addAll(sorted);
    }
  }

  /// The first error in a normalized response.
  static Errors error(JsonNode response) {
    return response.findValuesAsText("errorCode").stream()
        .map(Errors::valueOf)
        .filter(error -> error != Errors.NONE)
        .findFirst()
        .orElse(Errors.NONE);
  }
}
