package io.millrace.linking.owner;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.link.LinkProblem;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.plan.Risk;
import io.millrace.coordination.group.GroupActivity;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkedTopic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.image.MetadataImage;

/// Compares the three things that make a group a worker of a mesh: the link's list, the client id
/// of its members, and their subscription. The decisions are pure.
///
/// @param topics those of the link
/// @param owned the topics that this region accepts writes for
/// @param groups in this region, with their offsets in the link's topics
public record MeshWorkers(
    LinkSpec spec, Set<String> topics, Set<String> owned, List<GroupActivity> groups) {

  /// Workers follow a switch within this time.
  static final long MOVE_MS = 10_000;

  /// @param withViews whether to include the groups that show no sign of being workers
  public record Query(String name, boolean withViews) {}

  public static final Operation<Query, GroupSurvey> READ =
      Operation.internal("links/broker/workers", Query.class, new TypeReference<>() {});

  /// This broker's part.
  public static CompletableFuture<GroupSurvey> read(LinkHost host, Query query) {
    Link link = Link.require(host.image(), query.name);
    return GroupSurvey.read(
        host,
        link,
        group ->
            !group.protocol().equals(GroupActivity.SHARE)
                && (query.withViews || group.workerMembers() > 0 || link.selectsGroup(group.id())));
  }

  public static CompletableFuture<MeshWorkers> collect(
      LinkHost host, Link link, boolean withViews) {
    return host.brokers()
        .collect(READ, new Query(link.name(), withViews))
        .thenApply(report -> {
          MetadataImage image = host.image();
          return new MeshWorkers(
              link.spec(),
              link.topics(image).keySet(),
              image.topics().topicsByName().keySet().stream()
                  .filter(topic ->
                      !LinkedTopic.isHiddenFrom(LinkedTopic.WORKER_CLIENT_ID, image, topic))
                  .collect(Collectors.toSet()),
              GroupSurvey.merge(report.brokers().values()).groups());
        });
  }

  /// The risks of a new list. An entry stays if the new list selects its text.
  public static List<Risk> removals(LinkSpec before, LinkSpec after) {
    Stream<String> dropped =
        (before.groupsInclude().isEmpty() ? Stream.of("*") : before.groupsInclude().stream())
            .filter(it -> !after.selectsGroup(it));
    // An empty list of workers is stored as the exclusion of all groups.
    Stream<String> excluded = after.groupsExclude().stream().filter(it -> !it.equals("*"));
    return Stream.concat(dropped, excluded)
        .filter(it -> !LinkSpec.matches(before.groupsExclude(), it))
        .distinct()
        .map(it ->
            Risk.of(
                    Risk.Kind.LOSES_OFFSETS,
                    "group " + it,
                    it
                        + " would no longer be a worker, so it would repeat records after a switch. To keep it, list it in --workers too.")
                .requiringConsent())
        .toList();
  }

  /// @param stateMs how long the link has been in this state
  public List<LinkProblem> problems(LinkState state, long stateMs) {
    boolean settled = stateMs > MOVE_MS;
    boolean mirrors = state == LinkState.MIRRORING || state == LinkState.PAUSED;
    return Stream.of(
            describe(
                this::isUnlisted,
                "These groups have the client.id of a worker, but are not listed as workers, so they repeat records after a switch: ",
                "Add them with link mesh --workers, or give them another client.id."),
            describe(
                group ->
                    mirrors
                        && isListed(group)
                        && !Collections.disjoint(group.subscribedTopics(), topics)
                        && (settled || group.workerMembers() < group.members()),
                "These workers consume mirrors, so two regions process the same records: ",
                "Subscribe by pattern, with a client.id that begins with "
                    + LinkedTopic.WORKER_CLIENT_ID
                    + "."),
            describe(
                group ->
                    state.acceptsWrites()
                        && settled
                        && isListed(group)
                        && group.members() > 0
                        && unsubscribed(group).findAny().isPresent(),
                "These workers have offsets in topics that this region owns, but do not read them: ",
                "Extend their pattern, or delete those offsets."))
        .flatMap(Optional::stream)
        .map(text -> new LinkProblem(LinkProblem.Kind.WORKERS, text))
        .toList();
  }

  private Optional<String> describe(
      Predicate<GroupActivity> condition, String problem, String remedy) {
    return GroupSurvey.describe(
        groups.stream().filter(condition).map(GroupActivity::id).toList(), problem, remedy);
  }

  /// Removes the risks of the groups that are views here: they lack none of their own offsets.
  public List<Risk> withoutViews(List<Risk> risks) {
    Set<String> views =
        groups.stream()
            .filter(group -> !isListed(group) && group.workerMembers() == 0)
            .filter(group -> !group.commits().isEmpty() || !group.assignedTopics().isEmpty())
            .map(group -> "group " + group.id())
            .collect(Collectors.toSet());
    return risks.stream()
        .filter(risk -> risk.kind() != Risk.Kind.LOSES_OFFSETS || !views.contains(risk.resource()))
        .toList();
  }

  /// The groups that would repeat records, and the topics that would wait for a worker, if this
  /// region took over.
  ///
  /// @param others the switch's other risks, which name the unlisted groups of the present owner
  public List<Risk> beforeSwitch(List<Risk> others) {
    List<Risk> risks = new ArrayList<>(withoutViews(others));
    for (GroupActivity group : groups) {
      if (isUnlisted(group)) {
        risks.add(unlisted(group.id()));
      } else if (isListed(group)) {
        Map<Boolean, List<String>> missed =
            unsubscribed(group)
                .collect(Collectors.partitioningBy(topic -> wouldMiss(group, topic)));
        missed.forEach((certain, names) -> {
          if (!names.isEmpty()) {
            risks.add(unread(group, String.join(", ", names), certain));
          }
        });
      }
    }
    return risks.stream().distinct().toList();
  }

  private static Risk unread(GroupActivity group, String topics, boolean certain) {
    String reason =
        group.members() == 0
            ? "it has no members in this region."
            : "its subscription in this region does not cover that.";
    return Risk.of(
        certain ? Risk.Kind.SKIPS_RECORDS : Risk.Kind.UNKNOWN,
        "group " + group.id(),
        "The worker "
            + group.id()
            + (certain
                ? " would not read " + topics + ": " + reason
                : " reads "
                    + topics
                    + " only if its pattern in this region matches that. Check it, because brokers do not see patterns."));
  }

  public static Risk unlisted(String group) {
    return Risk.of(
        Risk.Kind.LOSES_OFFSETS,
        "group " + group,
        "Group "
            + group
            + " is not listed as a worker, so it repeats here the records that it has processed in the other region.");
  }

  /// Brokers see only the matches of a client's pattern, and a worker's omit the mirrors. Showing
  /// it a mirror would make it consume that. So a miss is certain only if the worker does not even
  /// read this region's topic of the same name.
  private boolean wouldMiss(GroupActivity group, String topic) {
    if (group.members() == 0 || group.workerMembers() == 0) {
      return true;
    }
    String name = topic.substring(topic.indexOf('.') + 1);
    List<String> counterparts =
        spec.regions().stream().map(region -> region + "." + name).filter(owned::contains).toList();
    return !counterparts.isEmpty() && Collections.disjoint(counterparts, group.subscribedTopics());
  }

  /// The link's topics in which the group has offsets, but no subscription.
  private Stream<String> unsubscribed(GroupActivity group) {
    return Stream.concat(
            group.copiedTopics().stream(),
            group.commits().stream().map(it -> it.partition().topic()))
        .distinct()
        .filter(topic -> !group.subscribedTopics().contains(topic))
        .sorted();
  }

  private boolean isListed(GroupActivity group) {
    return spec.selectsGroup(group.id());
  }

  private boolean isUnlisted(GroupActivity group) {
    return group.workerMembers() > 0 && !isListed(group);
  }
}
