package io.millrace.server.rights;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.fuzz.FuzzClient;
import io.millrace.server.fuzz.FuzzedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A consumer that subscribes to a pattern gets no topic that it may not see.
class PatternSubscriptionTest {

  private static final long PATIENCE_NANOS = 60_000_000_000L;

  @TempDir Path dir;

  @Test
  void aPatternMatchesWhatTheClientMaySee() throws Exception {
    Map<String, String> settings =
        Map.of(
            "authorizer.class.name", ShortOfRights.class.getName(),
            "super.users", "User:admin",
            "group.consumer.min.heartbeat.interval.ms", "1",
            "group.consumer.heartbeat.interval.ms", "1");
    ShortOfRights.lacks(Set.of("DESCRIBE TOPIC pay-secret"));
    try (FuzzedNode node = new FuzzedNode(dir, 1, settings);
        FuzzClient client = new FuzzClient(node.port())) {
      Uuid open = create(client, "pay-open");
      Uuid secret = create(client, "pay-secret");
      assertThat(assigned(client, ShortOfRights.CLIENT, 1)).containsExactly(open);
      assertThat(ShortOfRights.refused()).containsExactly("~DESCRIBE TOPIC");
      assertThat(assigned(client, "anybody", 2)).containsExactlyInAnyOrder(open, secret);
    }
  }

  private static Uuid create(FuzzClient client, String topic) throws IOException {
    var created =
        (CreateTopicsResponseData)
            ask(
                client,
                "admin",
                ApiKeys.CREATE_TOPICS,
                7,
                "{topics=[{name="
                    + topic
                    + " numPartitions=1 replicationFactor=1}] timeoutMs=20000}");
    return created.topics().find(topic).topicId();
  }

  /// What the only member of a group gets in the end.
  private static Set<Uuid> assigned(FuzzClient client, String clientId, int atLeast)
      throws IOException {
    long end = System.nanoTime() + PATIENCE_NANOS;
    int epoch = 0;
    Set<Uuid> topics = new HashSet<>();
    while (topics.size() < atLeast) {
      assertThat(System.nanoTime()).as("assigned so far: %s", topics).isLessThan(end);
      ask(client, clientId, ApiKeys.FIND_COORDINATOR, 3, "{keyType=0 key=" + clientId + "}");
      var beat =
          (ConsumerGroupHeartbeatResponseData)
              ask(
                  client,
                  clientId,
                  ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                  1,
                  "{groupId=" + clientId + " memberId=one memberEpoch=" + epoch + joining(epoch));
      if (beat.errorCode() == Errors.NONE.code()) {
        epoch = beat.memberEpoch();
        if (beat.assignment() != null) {
          beat.assignment().topicPartitions().forEach(topic -> topics.add(topic.topicId()));
        }
      }
    }
    return topics;
  }

  private static String joining(int epoch) {
    return epoch == 0
        ? " rebalanceTimeoutMs=5000 subscribedTopicRegex=pay-.* topicPartitions=[]}"
        : "}";
  }

  private static ApiMessage ask(
      FuzzClient client, String clientId, ApiKeys api, int version, String request)
      throws IOException {
    return client
        .ask(clientId, api, (short) version, RequestText.parse(api, request, Map.of()))
        .data();
  }
}
