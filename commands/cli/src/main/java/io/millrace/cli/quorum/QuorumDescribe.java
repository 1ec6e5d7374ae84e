package io.millrace.cli.quorum;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation;
import io.millrace.admin.client.Futures;
import io.millrace.admin.health.QuorumView;
import io.millrace.admin.report.MetadataStatus;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.utils.Utils;
import picocli.CommandLine.Command;

/// `millrace quorum describe`.
@Command(
    name = "describe",
    description = "Show the metadata quorum's leader, voters and observers, with their lag.")
public final class QuorumDescribe extends AdminCommand {
  /// Short, because this command is needed while brokers are unreachable.
  private static final int INCARNATION_TIMEOUT_MS = 2_000;

  public QuorumDescribe(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    QuorumInfo quorum = Failures.await("quorum", admin.describeMetadataQuorum().quorumInfo());
    long end =
        quorum.voters().stream()
            .filter(voter -> voter.replicaId() == quorum.leaderId())
            .mapToLong(ReplicaState::logEndOffset)
            .findFirst()
            .orElse(quorum.highWatermark());
    String incarnation = incarnation(admin);
    if (json.wanted()) {
      console.json(
          Json.object(
              "leader",
              quorum.leaderId(),
              "epoch",
              quorum.leaderEpoch(),
              "incarnation_id",
              incarnation,
              "high_watermark",
              quorum.highWatermark(),
              "voters",
              describe(quorum, quorum.voters(), end),
              "observers",
              describe(quorum, quorum.observers(), end)));
      return ExitCode.OK;
    }
    console.line(
        "leader "
            + quorum.leaderId()
            + "  epoch "
            + quorum.leaderEpoch()
            + "  high watermark "
            + quorum.highWatermark()
            + (incarnation.isEmpty() ? "" : "  incarnation " + incarnation));
    quorum.voters().forEach(voter -> print(quorum, "voter", voter, end));
    quorum.observers().forEach(observer -> print(quorum, "observer", observer, end));
    return ExitCode.OK;
  }

  /// Empty if unknown, as with Kafka and earlier releases.
  private String incarnation(Admin admin) {
    try {
      var report =
          Futures.get(
              new ManagementClient(admin, INCARNATION_TIMEOUT_MS)
                  .read(MetadataStatus.OPERATION, new Operation.NoParameters()));
      return report.brokers().values().stream()
          .map(MetadataStatus::incarnationId)
          .findFirst()
          .orElse("");
    } catch (ApiException _) {
      return "";
    }
  }

  private void print(QuorumInfo quorum, String kind, ReplicaState replica, long end) {
    console.line(
        String.format(
            Locale.ROOT,
            "%-8s  %d  directory %s  end %d  lag %d  last fetch %s  %s",
            kind,
            replica.replicaId(),
            replica.replicaDirectoryId(),
            replica.logEndOffset(),
            QuorumView.lag(replica, end),
            replica.replicaId() == quorum.leaderId() ? "-" : ago(replica.lastFetchTimestamp()),
            String.join(",", endpoints(quorum, replica))));
  }

  private static List<Map<String, Object>> describe(
      QuorumInfo quorum, List<ReplicaState> replicas, long end) {
    List<Map<String, Object>> lines = new ArrayList<>();
    for (ReplicaState replica : replicas) {
      lines.add(
          Json.object(
              "id", replica.replicaId(),
              "directory", replica.replicaDirectoryId(),
              "end_offset", replica.logEndOffset(),
              "lag", QuorumView.lag(replica, end),
              "last_fetch_ms", replica.lastFetchTimestamp().orElse(-1),
              "last_caught_up_ms", replica.lastCaughtUpTimestamp().orElse(-1),
              "endpoints", endpoints(quorum, replica)));
    }
    return lines;
  }

  private static List<String> endpoints(QuorumInfo quorum, ReplicaState replica) {
    QuorumInfo.Node node = quorum.nodes().get(replica.replicaId());
    return node == null
        ? List.of()
        : node.endpoints().stream()
            .map(each -> each.listener() + "://" + Utils.formatAddress(each.host(), each.port()))
            .toList();
  }

  private static String ago(OptionalLong timestamp) {
    return timestamp.isEmpty()
        ? "never"
        : (System.currentTimeMillis() - timestamp.getAsLong()) + " ms ago";
  }
}
