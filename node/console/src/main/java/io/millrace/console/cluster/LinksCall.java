package io.millrace.console.cluster;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.health.LinkHealth;
import io.millrace.admin.health.Problem;
import io.millrace.admin.link.LinkGap;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkPlan;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.admin.link.MirrorStatus;
import io.millrace.admin.link.RpoSample;
import io.millrace.admin.text.ShellCommand;
import io.millrace.console.access.NodeRights;
import io.millrace.console.call.Call;
import io.millrace.console.call.CallHandler;
import io.millrace.console.call.Coverage;
import io.millrace.console.call.Visitor;
import io.millrace.console.figures.Cluster;
import io.millrace.console.report.Reports;
import io.millrace.security.Caller;
import io.millrace.server.NodeView;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// `GET links`: the cluster links, as the management API shows them to the visitor. With
/// `failover=LINK`, the plan of that change.
public record LinksCall(NodeView node, Cluster cluster) implements CallHandler {
  /// Failed topics come first, then those with the highest RPO.
  private static final int MAX_TOPICS = 100;

  /// Smaller differences do not reorder the rows at each refresh.
  private static final int RPO_STEP_MS = 10_000;

  /// A mirror reports every two seconds.
  private static final int MAX_REPORT_AGE_MS = 10_000;

  /// Another cluster's link to this one.
  record RemoteMirror(
      String name,
      String clusterId,
      LinkState state,
      @Nullable Long lag,
      @Nullable Long rpoMs,
      long reportAgeMs,
      boolean troubled,
      List<RpoSample> history) {}

  record FailoverPlan(
      LinkPlan.@Nullable Assessment assessment, List<String> warnings, String command) {}

  record LinkRow(
      String name,
      String remote,
      LinkState state,
      long since,
      @Nullable Long lag,
      @Nullable Long rpoMs,
      String atomicity,
      @Nullable String waitingFor,
      List<String> findings,
      List<String> problems,
      List<String> skipped,
      List<String> commands,
      String remoteClusterId,
      List<String> gaps,
      List<RpoSample> history,
      int topicCount,
      List<MirrorRow> topics) {}

  record MirrorRow(
      String name,
      int partitions,
      @Nullable String failure,
      @Nullable Long lag,
      @Nullable Long rpoMs) {}

  @Override
  public void handle(Call call) throws CallFailure, IOException, InterruptedException {
    Visitor visitor = call.visitor();
    visitor.require(AclOperation.DESCRIBE, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    if (!node.config().roles().broker()) {
      throw CallFailure.badRequest("Open a broker's console to see the links");
    }
    Caller caller =
        NodeRights.caller(visitor.principal(), visitor.address(), ApiKeys.DESCRIBE_CONFIGS);
    if (call.parameter("failover") instanceof String name) {
      visitor.require(AclOperation.ALTER, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
      call.answer(planFailover(caller, name));
      return;
    }
    var all = new LinkOperations.LinkQuery(null);
    var links = node.operations().read(caller, LinkOperations.STATUS, all);
    var mirrors = node.operations().read(caller, LinkOperations.MIRRORS, all);
    List<RpoSample> samples =
        Reports.await(node.operations().read(Reports.NODE, RpoSample.HISTORY, new NoParameters()));
    List<LinkStatus> own = Reports.await(links);
    call.answer(
        Map.of(
            "coverage",
            // A mirror reports to one broker only.
            Coverage.without(cluster.silentBrokers())
                .and(Coverage.visibleTo(visitor, ResourceType.TOPIC).when(!own.isEmpty()))
                .and(
                    Coverage.cut("Only the first " + MAX_TOPICS + " gaps of a link are listed.")
                        .when(own.stream().anyMatch(it -> it.gaps().size() > MAX_TOPICS))),
            "rows",
            own.stream().map(it -> row(it, samples)).toList(),
            "mirrors",
            Reports.await(mirrors).stream().map(it -> mirror(it, samples)).toList()));
  }

  private FailoverPlan planFailover(Caller caller, String name)
      throws CallFailure, InterruptedException {
    try {
      LinkPlan plan =
          Reports.await(
              node.operations()
                  .read(caller, LinkOperations.FAILOVER, new LinkOperations.LinkName(name)));
      return new FailoverPlan(
          plan.assessment(), plan.warnings(), new ShellCommand("link failover", name).toString());
    } catch (ApiException e) {
      throw CallFailure.badRequest(String.valueOf(e.getMessage()));
    }
  }

  private static RemoteMirror mirror(MirrorStatus mirror, List<RpoSample> samples) {
    Long rpoMs = mirror.reportAgeMs() > MAX_REPORT_AGE_MS ? null : mirror.rpoMs();
    return new RemoteMirror(
        mirror.name(),
        mirror.clusterId(),
        mirror.state(),
        mirror.lag(),
        rpoMs,
        mirror.reportAgeMs(),
        mirror.state() != LinkState.MIRRORING || rpoMs == null || rpoMs > LinkHealth.MAX_RPO_MS,
        history(samples, mirror.name(), mirror.clusterId()));
  }

  private static List<RpoSample> history(List<RpoSample> samples, String link, String clusterId) {
    return samples.stream()
        .filter(it -> it.link().equals(link) && it.mirrorClusterId().equals(clusterId))
        .toList();
  }

  private static LinkRow row(LinkStatus link, List<RpoSample> samples) {
    String name = link.link().name();
    return new LinkRow(
        name,
        link.link().remote(),
        link.state(),
        link.stateSinceMs(),
        link.lag(),
        link.rpoMs(),
        link.atomicity(),
        link.waitingFor(),
        LinkHealth.problems(link).stream().map(Problem::text).toList(),
        link.problems(),
        link.skipped(),
        commands(link.state()).stream()
            .map(it -> new ShellCommand("link " + it, name).toString())
            .toList(),
        link.remoteClusterId(),
        link.gaps().stream().limit(MAX_TOPICS).map(LinkGap::describe).toList(),
        history(samples, name, ""),
        link.topics().size(),
        link.topics().stream()
            .map(it ->
                new MirrorRow(it.topic(), it.partitionCount(), it.failure(), it.lag(), it.rpoMs()))
            .sorted(
                Comparator.comparing((MirrorRow it) -> it.failure() == null)
                    .thenComparingLong(it ->
                        -Objects.requireNonNullElse(it.rpoMs(), Long.MAX_VALUE) / RPO_STEP_MS))
            .limit(MAX_TOPICS)
            .toList());
  }

  private static List<String> commands(LinkState state) {
    return switch (state) {
      case MIRRORING -> List.of("pause", "reverse", "promote", "failover");
      case PAUSED, PROMOTING, REVERSING -> List.of("resume", "failover");
      case FAILED_OVER, PRIMARY, DEMOTED -> List.of("report");
      case STOPPED -> List.of("report", "delete");
      case CANCELLING, FAILING_OVER, FENCED -> List.of("status");
    };
  }
}
