package io.millrace.toolkit.health;

import io.millrace.admin.health.QuorumStatus;
import io.millrace.admin.health.QuorumView;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.client.Failures;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeMetadataQuorumOptions;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.errors.TimeoutException;

/// Asks the quorum's leader how its members are.
final class QuorumQuestion {

  /// Longer than an election takes, and than a client waits for a frozen broker.
  private static final int TIMEOUT_MS = 8_000;

  private QuorumQuestion() {}

  static QuorumStatus ask(Admin admin) {
    try {
      long askedMs = System.currentTimeMillis();
      var options = new DescribeMetadataQuorumOptions().timeoutMs(TIMEOUT_MS);
      QuorumInfo quorum =
          Failures.await("quorum", admin.describeMetadataQuorum(options).quorumInfo());
      return new QuorumStatus.Active(QuorumView.of(quorum, askedMs, System.currentTimeMillis()));
    } catch (CommandFailure e) {
      if (e.getCause() instanceof TimeoutException) {
        return new QuorumStatus.TimedOut();
      }
      throw e;
    }
  }
}
