package io.millrace.linking.sync;

import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.text.Counts;
import io.millrace.coordination.group.GroupActivity;
import io.millrace.coordination.group.GroupActivity.ClientCommit;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.owner.GroupOwners;
import io.millrace.linking.owner.GroupSurvey;
import io.millrace.linking.owner.Ownership;
import io.millrace.linking.owner.Ownership.Owner;
import io.millrace.linking.owner.TwoWayLink;
import io.millrace.linking.state.BrokerOperations.GroupOffset;
import io.millrace.linking.state.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// Finds the groups whose offsets in this cluster would not be the source's after a switch.
record GroupRisks(LinkHost host, Link link) {
  private static final String REMEDY =
      " To use the source's offsets, delete the group here while the link is mirroring.";

  private record Key(String group, TopicPartition partition) {}

  CompletableFuture<List<Risk>> beforeSwitch(SourceGroups source) {
    return source
        .fetch(false, new TreeSet<>())
        .thenApply(GroupRisks::index)
        .thenCompose(offsets ->
            compare((group, commit) ->
                    offsets.getOrDefault(new Key(group, commit.partition()), -1L))
                .thenApply(risks ->
                    Stream.concat(risks.stream(), droppedViews(offsets.keySet())).toList()));
  }

  /// The views of a two-way link that have no position of their own in its topics.
  private Stream<Risk> droppedViews(Set<Key> atSource) {
    var twoWay = new TwoWayLink(host, link);
    var owners = new GroupOwners(host, link);
    return atSource.stream()
        .map(Key::group)
        .distinct()
        .filter(group -> twoWay.isView(group) && owners.get(group).isCopied())
        .sorted()
        .map(group ->
            Risk.of(
                    Risk.Kind.LOSES_OFFSETS,
                    "group " + group,
                    "Group "
                        + group
                        + " has consumed a mirror, so its offsets are not copied. Consumers that move here repeat records.")
                .requiringConsent());
  }

  CompletableFuture<List<Risk>> beforeFailover() {
    return compare((_, commit) -> commit.lastCopy());
  }

  /// @param sourceOffset -1 if there is none
  private CompletableFuture<List<Risk>> compare(
      ToLongBiFunction<String, ClientCommit> sourceOffset) {
    return GroupSurvey.collect(host, link)
        .thenApply(survey -> {
          List<Risk> risks = new ArrayList<>();
          if (!survey.coversAll(host.image())) {
            risks.add(
                Risk.of(
                    Risk.Kind.UNKNOWN,
                    "groups",
                    "Some groups are unchecked: their coordinator is unavailable, or runs a release before 0.4."));
          }
          var observer = new GroupOwners(host, link).observer();
          boolean twoWay = new TwoWayLink(host, link).isEnabled();
          for (GroupActivity group : (twoWay ? survey.withoutOtherMembers() : survey).groups()) {
            Owner owner = observer.apply(group).owner();
            // In a two-way link, a view is meant to keep its own offsets.
            boolean view = owner == Owner.LOCAL && twoWay;
            if (owner != Owner.LINK && !view && !group.commits().isEmpty()) {
              risks.add(
                  describe(group, owner, commit -> sourceOffset.applyAsLong(group.id(), commit)));
            }
          }
          return risks;
        });
  }

  private static Risk describe(
      GroupActivity group, Owner owner, ToLongFunction<ClientCommit> sourceOffset) {
    String resource = "group " + group.id();
    List<Risk.Range> ahead =
        group.commits().stream()
            .map(it -> new Risk.Range(it.partition(), sourceOffset.applyAsLong(it), it.offset()))
            .filter(range -> range.from() >= 0 && range.from() < range.to())
            .toList();
    if (!ahead.isEmpty()) {
      return skips(group.id(), ahead, owner != Owner.LOCAL && Ownership.wasReset(group));
    }
    if (owner != Owner.LOCAL
        && group.commits().stream().anyMatch(it -> sourceOffset.applyAsLong(it) < 0)) {
      return Risk.of(
          Risk.Kind.SKIPS_RECORDS,
          resource,
          "Group "
              + group.id()
              + " has offsets here that did not come from the source, such as those of a reset or of a transaction that a failover has undone."
              + REMEDY);
    }
    return Risk.of(
        Risk.Kind.LOSES_OFFSETS,
        resource,
        "Group "
            + group.id()
            + " keeps its own offsets in this cluster. Consumers that move here continue from those."
            + REMEDY);
  }

  /// The share groups that start beyond their last copied offsets.
  ///
  /// @param planned whether the switch replaces the start offsets of the groups that the link owns
  CompletableFuture<List<Risk>> shareGroups(boolean planned) {
    return host.brokers()
        .collect(SyncOperations.SHARE_STARTS, new LinkName(link.name()))
        .thenCombine(
            GroupSurvey.collect(host, link),
            (report, survey) -> {
              var parts = report.brokers().values();
              Map<Key, Long> copied =
                  index(parts.stream().flatMap(it -> it.copied().stream()).toList());
              Map<String, List<Risk.Range>> ahead = new TreeMap<>();
              Set<String> topics = link.topics(host.image()).keySet();
              Set<String> uncompared =
                  parts.stream()
                      .flatMap(it -> it.current().stream())
                      .filter(it ->
                          it.offset() > 0
                              && topics.contains(it.partition().topic())
                              && !copied.containsKey(new Key(it.group(), it.partition())))
                      .map(GroupOffset::group)
                      .collect(Collectors.toSet());
              parts.stream()
                  .flatMap(it -> it.current().stream())
                  .forEach(start -> {
                    if (copied.get(new Key(start.group(), start.partition())) instanceof Long last
                        && last < start.offset()) {
                      ahead
                          .computeIfAbsent(start.group(), _ -> new ArrayList<>())
                          .add(new Risk.Range(start.partition(), last, start.offset()));
                    }
                  });
              var observer = new GroupOwners(host, link).observer();
              List<Risk> risks = new ArrayList<>();
              for (GroupActivity group : survey.groups()) {
                boolean linked = observer.apply(group).owner() == Owner.LINK;
                if (ahead.get(group.id()) instanceof List<Risk.Range> ranges
                    && !(planned && linked)) {
                  risks.add(skips(group.id(), ranges, linked));
                } else if (uncompared.contains(group.id())) {
                  risks.add(
                      Risk.of(
                          Risk.Kind.UNKNOWN,
                          "group " + group.id(),
                          "The start offsets of "
                              + group.id()
                              + " in this cluster have not been compared with the source's."));
                }
              }
              return risks;
            });
  }

  private static Risk skips(String group, List<Risk.Range> ranges, boolean reset) {
    long count = ranges.stream().mapToLong(range -> range.to() - range.from()).sum();
    String cause = "Group " + group + (reset ? " was reset" : " has consumed") + " in this cluster";
    Risk risk =
        Risk.of(
                Risk.Kind.SKIPS_RECORDS,
                "group " + group,
                cause
                    + ", so consumers that move here skip up to "
                    + Counts.of(count, "record")
                    + "."
                    + REMEDY)
            .withRanges(ranges);
    return reset ? risk.requiringConsent() : risk;
  }

  private static Map<Key, Long> index(List<GroupOffset> offsets) {
    return offsets.stream()
        .collect(
            Collectors.toMap(
                it -> new Key(it.group(), it.partition()), GroupOffset::offset, Math::max));
  }
}
