package io.millrace.server.rights;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.rights.RightsTable.Listener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Refusals for share groups that `rights.txt` cannot hold, because Kafka differs or the request
/// changes state.
class ShareRightsTest {
  @TempDir Path dir;

  @Test
  void topicsNeedTheirOwnRightsAndTheStateTopicKeepsItsPartitions() throws Exception {
    try (RightsCluster cluster = RightsCluster.ofOneNode(dir)) {
      ShortOfRights.lacks(Set.of());
      cluster.fill(ShortOfRights.CLIENT);
      ShortOfRights.lacks(Set.of("WRITE TOPIC", "READ TOPIC"));
      String letters =
          "{resources=[{resourceType=32 resourceName=workers configs=[{name=errors.deadletterqueue.topic.name value=dlq.other}]}]}";
      String offsets =
          "{groupId=workers topics=[{topicName=orders partitions=[{partitionIndex=0}]}]}";

      assertThat(errors(cluster, ApiKeys.ALTER_CONFIGS, letters))
          .contains(Errors.TOPIC_AUTHORIZATION_FAILED);
      assertThat(errors(cluster, ApiKeys.INCREMENTAL_ALTER_CONFIGS, letters))
          .contains(Errors.TOPIC_AUTHORIZATION_FAILED);
      assertThat(errors(cluster, ApiKeys.ALTER_SHARE_GROUP_OFFSETS, offsets))
          .contains(Errors.TOPIC_AUTHORIZATION_FAILED);
      assertThat(
              errors(
                  cluster,
                  ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
                  "{groupId=workers topics=[{topicName=orders}]}"))
          .contains(Errors.TOPIC_AUTHORIZATION_FAILED);
      assertThat(
              errors(
                  cluster,
                  ApiKeys.CREATE_PARTITIONS,
                  "{timeoutMs=20000 topics=[{name=__share_group_state count=99 assignments=null}]}"))
          .contains(Errors.INVALID_PARTITIONS);
    }
  }

  private static Set<Errors> errors(RightsCluster cluster, ApiKeys api, String request)
      throws IOException {
    return cluster
        .ask(ShortOfRights.CLIENT, Listener.BROKER, api, api.latestVersion(), request)
        .errorCounts()
        .keySet();
  }
}
