package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LinkProblem;
import io.millrace.admin.link.LinkState;
import io.millrace.coordination.group.GroupActivity;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.owner.GroupSurvey;
import io.millrace.linking.owner.TwoWayLink;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.BrokerOperations.GroupOffset;
import io.millrace.linking.state.Link;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;

/// Finds the groups that may skip records when two plain links let both regions accept writes.
final class RegionalGroups {
  /// Longer than an update of all held offsets takes.
  private static final long OVERFLOW_NANOS = 120_000_000_000L;

  private final LinkHost host;

  private final List<LinkProblem> problems = new ArrayList<>();
  private long overflowEndNanos = Long.MIN_VALUE;

  RegionalGroups(LinkHost host) {
    this.host = host;
  }

  /// The link has had no room for some held offsets.
  void onOverflow() {
    overflowEndNanos = host.nanos() + OVERFLOW_NANOS;
  }

  List<LinkProblem> problems() {
    return problems;
  }

  void observe(Link link, GroupSurvey survey, Set<String> canSkip) {
    problems.clear();
    if (host.nanos() < overflowEndNanos) {
      problems.add(
          LinkProblem.other(
              "The link has too many group offsets to keep for a failover. Narrow its group filter, or use link mesh."));
    }

    if (!link.isMesh()
        && new TwoWayLink(host, link).isEnabled()
        && link.state() == LinkState.MIRRORING
        && !link.isFormerPrimary(host.image())) {
      GroupSurvey.describe(
              survey.groups().stream()
                  .filter(group ->
                      !group.copiedTopics().isEmpty()
                          && (!link.prefix().isEmpty() || canSkip.contains(group.id())))
                  .map(GroupActivity::id)
                  .toList(),
              "They have offsets that were copied from the other region: ",
              "If they read the mirrors in this cluster, use link mesh, and delete those offsets.")
          .map(LinkProblem::canSkip)
          .ifPresent(problems::add);
    }
  }

  /// Removes the offsets that workers have here but not at the primary, such as those of a
  /// transaction that a failover has undone.
  static CompletableFuture<List<GroupOffset>> withRemovals(
      SourceGroups source, List<GroupOffset> atSource, GroupSurvey survey) {
    Map<String, Set<TopicPartition>> known =
        atSource.stream()
            .collect(
                Collectors.groupingBy(
                    GroupOffset::group,
                    Collectors.mapping(GroupOffset::partition, Collectors.toSet())));
    List<TopicIdPartition> partitions = source.link().partitions(source.host().image());
    List<GroupOffset> all = new ArrayList<>(atSource);
    return Requests.forAll(
            survey.groups(),
            group -> {
              Set<String> topics = new HashSet<>(group.copiedTopics());
              group.commits().forEach(it -> topics.add(it.partition().topic()));
              Set<TopicPartition> kept = known.getOrDefault(group.id(), Set.of());
              List<GroupOffset> removals =
                  partitions.stream()
                      .filter(id ->
                          topics.contains(id.topic())
                              && source.source().topics().containsKey(id.topicId())
                              && !kept.contains(id.topicPartition()))
                      .map(id -> new GroupOffset(group.id(), id.topicPartition(), -1, -1, "", -1))
                      .toList();
              CompletableFuture<Boolean> certain =
                  kept.isEmpty() && !removals.isEmpty()
                      ? source.hasNoOffsets(group.id())
                      : completedFuture(true);
              return certain.thenAccept(yes -> all.addAll(yes ? removals : List.of()));
            })
        .thenApply(_ -> all);
  }
}
