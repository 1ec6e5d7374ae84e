package io.millrace.server.rights;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.fuzz.FuzzClient;
import io.millrace.server.fuzz.FuzzedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Keys are parts of records: the traffic of a topic is for those who may read it.
class TrafficRightsTest {

  private static final String TOPIC = "/millrace/v1/topic-traffic?topic=";
  private static final String HOT = "/millrace/v1/hot-topics";
  private static final String TOPIC_LOCAL =
      "/millrace/v1/topic-traffic/local?topic=open&even_bytes=0";
  private static final String HOT_LOCAL = HOT + "/local";

  @TempDir Path dir;

  @Test
  void trafficIsToldToReadersAndHalvesOfItToBrokers() throws Exception {
    Map<String, String> settings =
        Map.of("authorizer.class.name", ShortOfRights.class.getName(), "super.users", "User:admin");
    ShortOfRights.lacks(Set.of("READ TOPIC secret", "CLUSTER_ACTION CLUSTER"));
    try (FuzzedNode node = new FuzzedNode(dir, 1, settings);
        FuzzClient client = new FuzzClient(node.port())) {
      for (String topic : new String[] {"open", "secret"}) {
        client.ask(
            "admin",
            ApiKeys.CREATE_TOPICS,
            (short) 7,
            RequestText.parse(
                ApiKeys.CREATE_TOPICS,
                "{topics=[{name="
                    + topic
                    + " numPartitions=2 replicationFactor=1}] timeoutMs=20000}",
                Map.of()));
      }

      assertThat(errors(client, ShortOfRights.CLIENT))
          .containsExactlyInAnyOrderEntriesOf(
              Map.of(
                  "open",
                  Errors.NONE,
                  TOPIC + "open",
                  Errors.NONE,
                  TOPIC + "secret",
                  Errors.TOPIC_AUTHORIZATION_FAILED,
                  TOPIC + "missing",
                  Errors.UNKNOWN_TOPIC_OR_PARTITION,
                  HOT,
                  Errors.NONE,
                  TOPIC_LOCAL,
                  Errors.CLUSTER_AUTHORIZATION_FAILED,
                  HOT_LOCAL,
                  Errors.CLUSTER_AUTHORIZATION_FAILED,
                  "/traffic",
                  Errors.NONE,
                  "open/other",
                  Errors.INVALID_TOPIC_EXCEPTION));
      assertThat(errors(client, "anybody"))
          .containsEntry(TOPIC + "secret", Errors.NONE)
          .containsEntry(TOPIC_LOCAL, Errors.NONE)
          .containsEntry(HOT_LOCAL, Errors.NONE);
    }
  }

  private static Map<String, Errors> errors(FuzzClient client, String clientId) throws IOException {
    var request = new DescribeConfigsRequestData();
    for (String name :
        List.of(
            "open",
            TOPIC + "open",
            TOPIC + "secret",
            TOPIC + "missing",
            HOT,
            TOPIC_LOCAL,
            HOT_LOCAL,
            "/traffic",
            "open/other")) {
      request
          .resources()
          .add(
              new DescribeConfigsResource()
                  .setResourceType(ConfigResource.Type.TOPIC.id())
                  .setResourceName(name)
                  .setConfigurationKeys(null));
    }
    var answer =
        (DescribeConfigsResponseData)
            client.ask(clientId, ApiKeys.DESCRIBE_CONFIGS, (short) 4, request).data();
    Map<String, Errors> errors = new TreeMap<>();
    for (DescribeConfigsResult result : answer.results()) {
      errors.put(result.resourceName(), Errors.forCode(result.errorCode()));
    }
    return errors;
  }
}
