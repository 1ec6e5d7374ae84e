package io.millrace.console.change;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.client.ClusterClients;
import io.millrace.config.AuditSettings;
import io.millrace.console.call.Call;
import io.millrace.console.call.Coverage;
import io.millrace.console.call.Visitor;
import io.millrace.console.cluster.Today;
import io.millrace.console.figures.Kept;
import io.millrace.console.report.Reports;
import io.millrace.server.NodeView;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The call `changes`: who has changed what. From the audit topic, which has the changes of all
/// nodes; without one from the brokers' audit files.
public final class ChangeLog {

  private static final int PAGE = 200;
  private static final int OF_TODAY = 10;

  private final AuditSettings settings;
  private final NodeView node;
  private final Kept<History> all;

  public ChangeLog(NodeView node, ClusterClients clients, Reports reports) {
    settings = AuditSettings.of(node.config().values().originals());
    this.node = node;
    var recent = new RecentChanges();
    var files = new AuditFileEnds(reports, recent);
    var topic = new AuditTopicEnd(clients, settings.topic(), recent);
    all =
        new Kept<>(
            2_000,
            () -> {
              Coverage read = settings.topic().isEmpty() ? files.read() : topic.read();
              return new History(recent.newestFirst(), read, recent.coverage());
            });
  }

  /// @param read whether the newest changes are known
  /// @param kept whether the oldest are
  private record History(List<Change> changes, Coverage read, Coverage kept) {}

  /// @param next the parameter `before` for older changes; null if there are none
  record Changes(List<Change> rows, @Nullable Long next, Coverage coverage) {}

  /// The last ones since a time that the visitor may know of.
  public Today.Changes today(Visitor visitor, long sinceMs) throws InterruptedException {
    if (!settings.wanted()) {
      return new Today.Changes(List.of(), Coverage.failed("There is no audit log."));
    }
    History history = all.get();
    List<Change> rows =
        visible(visitor, history.changes.stream().takeWhile(it -> it.at() >= sinceMs));
    return new Today.Changes(
        rows.stream().limit(OF_TODAY).toList(),
        coverage(visitor, history)
            .and(Coverage.first(OF_TODAY, rows.size()))
            .and(
                history.kept.when(
                    history.changes.isEmpty() || history.changes.getLast().at() >= sinceMs)));
  }

  private List<Change> visible(Visitor visitor, Stream<Change> changes) {
    return changes
        .filter(it -> it.isSeenBy(visitor))
        .map(it ->
            it.redacted(name ->
                node.image().topics().getTopic(name) != null
                    && !visitor.may(AclOperation.DESCRIBE, ResourceType.TOPIC, name)))
        .toList();
  }

  private static Coverage coverage(Visitor visitor, History history) {
    return history
        .read
        .and(Coverage.visibleTo(visitor, ResourceType.TOPIC))
        .and(Coverage.visibleTo(visitor, ResourceType.GROUP));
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
    History history = all.get();
    String topic = call.parameter("topic");
    List<Change> visible =
        visible(
            call.visitor(),
            history.changes.stream()
                .filter(it -> it.at() < until)
                .filter(
                    it -> topic == null || (it.type().equals("TOPIC") && it.name().equals(topic))));
    List<Change> matching =
        visible.stream()
            .filter(it -> (it.who() + " " + it.what()).toLowerCase(Locale.ROOT).contains(words))
            .toList();
    // The next page begins at a time, so the changes of one millisecond stay together.
    long oldestMs = matching.size() > PAGE ? matching.get(PAGE - 1).at() : 0;
    List<Change> rows = matching.stream().takeWhile(it -> it.at() >= oldestMs).toList();
    call.answer(
        new Changes(
            rows,
            rows.size() < matching.size() ? Long.valueOf(oldestMs) : null,
            coverage(call.visitor(), history)
                .and(history.kept)
                .and(Coverage.first(rows.size(), matching.size()))
                .and(Coverage.matching(matching.size(), visible.size()))));
  }
}
