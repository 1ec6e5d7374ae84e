package io.millrace.simulation.client.application;

import static io.millrace.simulation.program.Step.SECOND;

import io.millrace.admin.link.LinkReport;
import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.scenario.Words;
import java.util.List;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/// A topic's only member in a group whose pattern the coordinator resolves (KIP-848). It consumes
/// once the topic is assigned, and commits as a member.
final class PatternConsumer extends GroupReader {
  private final String memberId;
  private int epoch;
  private List<ConsumerGroupHeartbeatRequestData.TopicPartitions> owned = List.of();
  private boolean consuming;

  PatternConsumer(Program.Client client, Context context) {
    super(client, 0, ClientSoftware.NEWEST, context);
    memberId = client.topic() + "-" + Words.of(client.kind());
  }

  @Override
  void run() {
    epoch = 0;
    owned = List.of();
    consuming = false;
    heartbeat(new CoordinatorLink(cluster, name));
  }

  private void heartbeat(CoordinatorLink coordinator) {
    var request =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(name)
            .setMemberId(memberId)
            .setMemberEpoch(epoch)
            .setRebalanceTimeoutMs(10_000)
            .setSubscribedTopicRegex(topic + ".*")
            .setTopicPartitions(owned);
    coordinator.send(
        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
        request,
        3 * SECOND,
        response -> {
          if (!(response instanceof ConsumerGroupHeartbeatResponseData data)
              || data.errorCode() != 0) {
            restart();
            return;
          }
          epoch = data.memberEpoch();
          if (data.assignment() != null) {
            onAssignment(coordinator, data.assignment());
          }
          cluster.loop().schedule(3 * context.maxPauseNanos(), () -> heartbeat(coordinator));
        });
  }

  private void onAssignment(
      CoordinatorLink coordinator, ConsumerGroupHeartbeatResponseData.Assignment assignment) {
    owned =
        assignment.topicPartitions().stream()
            .map(it ->
                new ConsumerGroupHeartbeatRequestData.TopicPartitions()
                    .setTopicId(it.topicId())
                    .setPartitions(it.partitions()))
            .toList();
    if (owned.size() > 1) {
      String side = topic + LinkReport.SIDE_TOPIC_SUFFIX;
      cluster.refresh(
          List.of(side),
          _ -> {
            if (owns(side)) {
              history.matched(side);
            }
          });
    }
    if (!consuming && owns(topic)) {
      consuming = true;
      begin(soleClaim(coordinator));
    }
  }

  @Override
  void begin(Claim claim) {
    consume(
        claim,
        (_, next, done) -> {
          var commit =
              Requests.commit(cluster, name, claim.partition, next)
                  .setMemberId(memberId)
                  .setGenerationIdOrMemberEpoch(epoch);
          claim.coordinator.send(ApiKeys.OFFSET_COMMIT, commit, 3 * SECOND, _ -> done.run());
        });
  }

  private boolean owns(String candidate) {
    return owned.stream().anyMatch(it -> it.topicId().equals(cluster.topicId(candidate)));
  }
}
