package io.millrace.simulation.client.application;

import static io.millrace.simulation.program.Step.SECOND;

import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.ShareRequests;
import io.millrace.simulation.model.KeysAdvance;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Variant;
import java.util.List;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// The only member of a share group. It accepts every record of one partition.
final class ShareReader extends Application {
  private final KeysAdvance order;

  ShareReader(Program.Client client, Context context) {
    super(client, 0, ClientSoftware.NEWEST, context);
    order = new KeysAdvance(context.explanations(), client);
  }

  @Override
  void run() {
    heartbeat(new CoordinatorLink(cluster, name), 0);
    fetch(0, List.of());
  }

  private void heartbeat(CoordinatorLink coordinator, int epoch) {
    var request =
        new ShareGroupHeartbeatRequestData()
            .setGroupId(name)
            .setMemberId(name)
            .setMemberEpoch(epoch)
            .setSubscribedTopicNames(List.of(topic));
    coordinator.send(
        ApiKeys.SHARE_GROUP_HEARTBEAT,
        request,
        3 * SECOND,
        response -> {
          int next =
              response instanceof ShareGroupHeartbeatResponseData data
                      && !coordinator.isGone(Errors.forCode(data.errorCode()))
                  ? data.memberEpoch()
                  : epoch;
          cluster.loop().schedule(4 * context.maxPauseNanos(), () -> heartbeat(coordinator, next));
        });
  }

  private void fetch(int epoch, List<ShareRequests.Delivery> held) {
    int leader = cluster.leader(new TopicPartition(topic, kind().input()));
    if (leader < 0) {
      restart();
      return;
    }
    var request =
        ShareRequests.fetch(name, epoch, cluster.topicId(topic), kind().input(), 50)
            .setGroupId(name);
    held.forEach(it ->
        ShareRequests.acknowledge(request, it.partition(), it.offset(), AcknowledgeType.ACCEPT));
    cluster
        .broker(leader)
        .send(
            ApiKeys.SHARE_FETCH,
            request,
            response -> {
              if (response instanceof ShareFetchResponseData data
                  && data.errorCode() == 0
                  && ShareRequests.partitions(data).stream().allMatch(it -> it.errorCode() == 0)) {
                List<ShareRequests.Delivery> deliveries = ShareRequests.deliveries(data);
                deliveries.forEach(it -> history.delivered(client, context.cluster(), it.value()));
                if (client.variant() == Variant.ORDERED && !deliveries.isEmpty()) {
                  order.onResponse(new TopicPartition(topic, kind().input()), deliveries);
                  // A key advances by one record for each fetch, so pauses would add to its lag.
                  onProgress();
                  fetch(epoch + 1, deliveries);
                } else {
                  pause(() -> fetch(epoch + 1, deliveries));
                }
              } else {
                pause(() -> cluster.awaitTopic(topic, () -> fetch(0, List.of())));
              }
            });
  }
}
