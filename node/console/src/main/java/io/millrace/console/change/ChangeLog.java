package io.millrace.console.change;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.client.ClusterClients;
import io.millrace.config.AuditSettings;
import io.millrace.console.call.Call;
import io.millrace.console.call.Visitor;
import io.millrace.console.figures.Kept;
import io.millrace.console.report.Reports;
import io.millrace.server.NodeView;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/// The call `changes`: who has changed what. From the audit topic, which has the changes of all
/// nodes; without one from the brokers' audit files.
public final class ChangeLog {

  private static final int PAGE = 200;
  private static final int OF_TODAY = 10;

  private final AuditSettings settings;
  private final Kept<List<Change>> all;

  public ChangeLog(NodeView node, ClusterClients clients, Reports reports) {
    settings = AuditSettings.of(node.config().values().originals());
    AuditFileEnds files = new AuditFileEnds(reports);
    AuditTopicEnd topic = new AuditTopicEnd(clients, settings.topic());
    all =
        new Kept<>(
            2_000, () -> newestFirst(settings.topic().isEmpty() ? files.read() : topic.read()));
  }

  record Changes(List<Change> rows) {}

  private static List<Change> newestFirst(List<Change> changes) {
    return changes.reversed().stream()
        .sorted(Comparator.comparingLong(Change::at).reversed())
        .toList();
  }

  /// The last ones since midnight, UTC, that the visitor may know of.
  public List<?> today(Visitor visitor) throws InterruptedException {
    long midnight = Instant.now().truncatedTo(ChronoUnit.DAYS).toEpochMilli();
    return settings.wanted()
        ? all.get().stream()
            .filter(it -> it.at() >= midnight && it.isSeenBy(visitor))
            .limit(OF_TODAY)
            .toList()
        : List.of();
  }

  public void answer(Call call) throws CallFailure, IOException, InterruptedException {
    call.visitor().require(AclOperation.DESCRIBE, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    if (!settings.wanted()) {
      throw new CallFailure(
          404, "There is no audit log: set audit.log.file or audit.log.topic on all nodes");
    }
    String asked = call.parameter("q");
    String words = asked == null ? "" : asked.toLowerCase(Locale.ROOT);
    String before = call.parameter("before");
    long until =
        before != null && before.matches("\\d{1,18}") ? Long.parseLong(before) : Long.MAX_VALUE;
    call.answer(
        new Changes(
            all.get().stream()
                .filter(it -> it.at() < until)
                .filter(it -> (it.who() + " " + it.what()).toLowerCase(Locale.ROOT).contains(words))
                .filter(it -> it.isSeenBy(call.visitor()))
                .limit(PAGE)
                .toList()));
  }
}
