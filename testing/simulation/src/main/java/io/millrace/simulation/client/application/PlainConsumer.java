package io.millrace.simulation.client.application;

import static io.millrace.simulation.program.Step.SECOND;

import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.program.Program;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Consumes at least once, and commits its offsets outside of transactions.
final class PlainConsumer extends GroupReader {
  PlainConsumer(Program.Client client, int index, Context context) {
    super(client, index, ClientSoftware.NEWEST, context);
  }

  @Override
  void begin(Claim claim) {
    consume(claim, (values, next, done) -> commit(claim, values, next, done));
  }

  /// Only a member retries.
  private void commit(Claim claim, List<String> values, long offset, Runnable done) {
    var request =
        Requests.commit(cluster, name, claim.partition, offset)
            .setMemberId(claim.member.id())
            .setGenerationIdOrMemberEpoch(claim.member.generation());
    // Unlike a reset, a consumer commits a leader epoch.
    request.topics().getFirst().partitions().getFirst().setCommittedLeaderEpoch(0);
    commits.onCommitting(claim.generation, claim.partition, offset);
    claim.coordinator.send(
        ApiKeys.OFFSET_COMMIT,
        request,
        3 * SECOND,
        response -> {
          Errors error = Requests.error(response);
          if (member == null) {
            context
                .model()
                .lateCommits
                .onCommit(client, context.cluster(), claim.polledNanos, values, offset);
          } else if (error == Errors.NONE || !member.isTransient(error)) {
            commits.onResponse(claim.generation, claim.partition, offset, error == Errors.NONE);
          }
          if (member == null || error == Errors.NONE || claim.revoked) {
            done.run();
          } else if (mayHaveRewound(claim.partition)) {
            restart();
          } else {
            cluster.later(() -> commit(claim, values, offset, done));
          }
        });
  }
}
