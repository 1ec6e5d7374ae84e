package io.millrace.server.rights;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.fuzz.FuzzClient;
import io.millrace.server.fuzz.FuzzedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// ACLs change while a client's connections are open.
class ChangedRightsTest {

  private static final String DENY =
      "{creations=[{resourceType=2 resourceName=orders resourcePatternType=3"
          + " principal=User:ANONYMOUS host=* operation=2 permissionType=2}]}";

  private static final String NO_DENIAL =
      "{filters=[{resourceTypeFilter=2 resourceNameFilter=orders patternTypeFilter=3"
          + " principalFilter=null hostFilter=null operation=1 permissionType=1}]}";

  @TempDir Path dir;

  @Test
  void anOpenConnectionHasTheRightsOfNow() throws Exception {
    Map<String, String> settings =
        Map.of(
            "authorizer.class.name", StandardAuthorizer.class.getName(),
            "super.users", "User:admin",
            "allow.everyone.if.no.acl.found", "true");
    try (FuzzedNode node = new FuzzedNode(dir, 1, settings);
        FuzzClient admin = new FuzzClient(node.port());
        FuzzClient client = new FuzzClient(node.port())) {
      ask(
          admin,
          ApiKeys.CREATE_TOPICS,
          7,
          "{topics=[{name=orders numPartitions=1 replicationFactor=1}] timeoutMs=20000}");
      while (use(client).containsKey(Errors.NOT_LEADER_OR_FOLLOWER)) {
        Thread.onSpinWait();
      }
      for (int round = 0; round < 3; round++) {
        assertThat(use(client)).as("round %s", round).containsOnlyKeys(Errors.NONE);
        assertThat(ask(admin, ApiKeys.CREATE_ACLS, 3, DENY)).containsOnlyKeys(Errors.NONE);
        assertThat(use(client)).containsKey(Errors.TOPIC_AUTHORIZATION_FAILED);
        assertThat(ask(admin, ApiKeys.DELETE_ACLS, 3, NO_DENIAL)).containsOnlyKeys(Errors.NONE);
      }
    }
  }

  /// Writes and reads.
  private static Map<Errors, Integer> use(FuzzClient client) throws IOException {
    Map<Errors, Integer> written =
        ask(
            client,
            ApiKeys.PRODUCE,
            12,
            "{acks=1 timeoutMs=1000"
                + " topicData=[{name=orders partitionData=[{index=0 records=plain}]}]}");
    Map<Errors, Integer> read =
        ask(
            client,
            ApiKeys.FETCH,
            12,
            "{maxBytes=1000 topics=[{topic=orders partitions=[{partition=0"
                + " partitionMaxBytes=1000}]}]}");
    assertThat(read.containsKey(Errors.TOPIC_AUTHORIZATION_FAILED))
        .isEqualTo(written.containsKey(Errors.TOPIC_AUTHORIZATION_FAILED));
    return written;
  }

  private static Map<Errors, Integer> ask(
      FuzzClient client, ApiKeys api, int version, String request) throws IOException {
    return client
        .ask("client", api, (short) version, RequestText.parse(api, request, Map.of()))
        .errorCounts();
  }
}
