package io.millrace.linking.owner;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.api.RequestParser;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.coordination.group.GroupActivity;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.peer.Leaders;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.image.MetadataImage;

/// The selected groups in this cluster, with their clients' commits on a link's topics.
///
/// @param shards the partitions of the offsets topic that were read
public record GroupSurvey(List<Integer> shards, List<GroupActivity> groups) {
  private static final int MAX_NAMES = 10;

  public static final Operation<LinkName, GroupSurvey> READ =
      Operation.internal("links/broker/groups", LinkName.class, new TypeReference<>() {});

  public static CompletableFuture<GroupSurvey> collect(LinkHost host, Link link) {
    return host.brokers()
        .collect(READ, new LinkName(link.name()))
        .thenApply(report -> merge(report.brokers().values()));
  }

  /// This broker's part.
  public static CompletableFuture<GroupSurvey> read(LinkHost host, LinkName request) {
    Link link = Link.require(host.image(), request.name());
    return read(host, link, group -> link.selectsGroup(group.id()));
  }

  static CompletableFuture<GroupSurvey> read(
      LinkHost host, Link link, Predicate<GroupActivity> selected) {
    Set<String> topics = link.topics(host.image()).keySet();
    Map<Integer, Integer> led = Leaders.coordinators(host.image());
    led.values().removeIf(leader -> leader != host.broker().nodeId());
    return Requests.forAll(
            led.keySet(),
            shard ->
                host.broker()
                    .groups()
                    .activity(shard)
                    .thenApplyAsync(
                        groups ->
                            new GroupSurvey(
                                List.of(shard),
                                groups.stream()
                                    .filter(selected)
                                    .map(group -> group.within(topics))
                                    .toList()),
                        host.loop())
                    .exceptionally(_ -> merge(List.of())))
        .thenApply(GroupSurvey::merge);
  }

  public GroupSurvey withoutOtherMembers() {
    return new GroupSurvey(
        shards, groups.stream().map(GroupActivity::withoutOtherMembers).toList());
  }

  /// False while a coordinator is unavailable, or runs an earlier release.
  public boolean coversAll(MetadataImage image) {
    return shards.equals(List.copyOf(Leaders.coordinators(image).keySet()));
  }

  /// A problem that names some of the groups; empty if there are none.
  public static Optional<String> describe(List<String> groups, String problem, String remedy) {
    String end = (groups.size() > MAX_NAMES ? " and others. " : ". ") + remedy;
    return groups.isEmpty()
        ? Optional.empty()
        : Optional.of(
            groups.stream()
                .limit(MAX_NAMES)
                .map(RequestParser::quote)
                .collect(Collectors.joining(", ", problem, end)));
  }

  static GroupSurvey merge(Collection<GroupSurvey> parts) {
    return new GroupSurvey(
        parts.stream().flatMap(part -> part.shards.stream()).sorted().toList(),
        parts.stream()
            .flatMap(part -> part.groups.stream())
            .sorted(Comparator.comparing(GroupActivity::id))
            .toList());
  }
}
