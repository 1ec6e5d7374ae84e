package io.millrace.simulation.client.application;

import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.group.GroupOffsets;
import io.millrace.simulation.program.Program;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;

/// Consumes at least once, and commits its offsets outside of transactions.
final class PlainConsumer extends GroupReader {
  PlainConsumer(Program.Client client, Context context) {
    super(client, ClientSoftware.NEWEST, context);
  }

  @Override
  void run() {
    var coordinator = new CoordinatorLink(cluster, name);
    consume(
        new GroupOffsets(cluster, coordinator, name, topic),
        (values, next, done) -> {
          var request =
              Requests.commit(cluster, name, new TopicPartition(topic, kind().input()), next);
          // Unlike a reset, a consumer commits a leader epoch.
          request.topics().getFirst().partitions().getFirst().setCommittedLeaderEpoch(0);
          coordinator.send(ApiKeys.OFFSET_COMMIT, request, 3_000_000_000L, _ -> done.run());
        });
  }
}
