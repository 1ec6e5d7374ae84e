package io.millrace.server.rights;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.fuzz.FuzzClient;
import io.millrace.server.fuzz.FuzzedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Keys are parts of records: the traffic of a topic is for those who may read it.
class TrafficRightsTest {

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
                  "open", Errors.NONE,
                  "open/traffic", Errors.NONE,
                  "secret/traffic", Errors.TOPIC_AUTHORIZATION_FAILED,
                  "missing/traffic", Errors.UNKNOWN_TOPIC_OR_PARTITION,
                  "/traffic", Errors.NONE,
                  "open/traffic/0", Errors.CLUSTER_AUTHORIZATION_FAILED,
                  "/traffic/here", Errors.CLUSTER_AUTHORIZATION_FAILED,
                  "open/other", Errors.INVALID_TOPIC_EXCEPTION));
      assertThat(errors(client, "anybody"))
          .containsEntry("secret/traffic", Errors.NONE)
          .containsEntry("open/traffic/0", Errors.NONE)
          .containsEntry("/traffic/here", Errors.NONE);
    }
  }

  private static Map<String, Errors> errors(FuzzClient client, String clientId) throws IOException {
    StringBuilder resources = new StringBuilder();
    for (String name :
        new String[] {
          "open",
          "open/traffic",
          "secret/traffic",
          "missing/traffic",
          "/traffic",
          "open/traffic/0",
          "/traffic/here",
          "open/other"
        }) {
      resources
          .append("{resourceType=2 resourceName=")
          .append(name)
          .append(" configurationKeys=null} ");
    }
    var answer =
        (DescribeConfigsResponseData)
            client
                .ask(
                    clientId,
                    ApiKeys.DESCRIBE_CONFIGS,
                    (short) 4,
                    RequestText.parse(
                        ApiKeys.DESCRIBE_CONFIGS,
                        "{resources=[" + resources.toString().trim() + "]}",
                        Map.of()))
                .data();
    Map<String, Errors> errors = new TreeMap<>();
    for (DescribeConfigsResult result : answer.results()) {
      errors.put(result.resourceName(), Errors.forCode(result.errorCode()));
    }
    return errors;
  }
}
