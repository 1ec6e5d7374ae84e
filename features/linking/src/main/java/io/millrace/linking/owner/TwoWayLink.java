package io.millrace.linking.owner;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.coordination.group.GroupActivity;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.state.BrokerOperations.GroupOffset;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations;
import io.millrace.linking.state.PeerOperations.PeerInfo;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.MirrorStarts;
import io.millrace.metadata.link.OppositeTopics;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.PartitionKey;
import io.millrace.metadata.table.TableRegistry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// Detects that a link's source also mirrors this cluster, and classifies the source's groups.
///
/// A group may then be a *view*, which reads all records in each cluster, or a *worker*, which
/// reads them at their primary. A group that has consumed a mirror in either cluster is a view, and
/// never gets the source's offsets. Until then both kinds look the same, so the offsets of a group
/// that also runs here are [HeldOffsets].
///
/// Without a prefix, the clusters may be each other's standby, so the remaining groups are copied
/// as in a one-way link. The group coordinator withholds those copies from a view that starts here.
public record TwoWayLink(LinkHost host, Link link) {
  /// The groups that have consumed a mirror at the receiver, and that the caller may describe.
  public static final Operation<LinkName, List<String>> VIEWS =
      PeerOperations.peer("views", LinkName.class, new TypeReference<>() {}, null);

  /// The source's groups that need more than a copy of their offsets.
  ///
  /// @param held get offsets at a switch
  /// @param canSkip may be views, so a copied offset can make them skip records
  public record Groups(Set<String> held, Set<String> canSkip) {
    public static final Groups NONE = new Groups(Set.of(), Set.of());
  }

  public static List<String> localViews(LinkHost host) {
    return Link.all(host.image()).stream()
        .filter(it -> new TwoWayLink(host, it).isEnabled())
        .flatMap(it -> new GroupOwners(host, it).localGroups().stream())
        .distinct()
        .toList();
  }

  public boolean isEnabled() {
    return OppositeTopics.exist(host.image(), link.name());
  }

  /// The result is stored, because both links have the same direction after a switch. A topic stays
  /// opposite while either cluster has a link for it.
  public CompletableFuture<?> detect() {
    if (link.isMesh()) {
      return completedFuture(null);
    }
    return host.sourceInfo(link)
        .thenCompose(source -> {
          MetadataImage image = host.image();
          List<String> stored = OppositeTopics.ids(image, link.name());
          Set<String> opposite = new TreeSet<>(stored);
          Set<String> linked = linkedAt(source, stored);
          source.mirrors().stream()
              .filter(it -> !opposite.contains(it) && isOppositeTopic(it))
              .forEach(opposite::add);
          for (Link other : Link.all(image)) {
            if (isOppositeLink(other)) {
              opposite.addAll(other.topicIds(image));
              linked.addAll(other.topicIds(image));
            }
          }
          List<String> next = opposite.stream().filter(linked::contains).toList();
          return next.equals(stored) ? completedFuture(null) : store(next).thenRun(() -> {});
        });
  }

  /// An earlier release reports a paused link like a deleted one.
  private static Set<String> linkedAt(PeerInfo source, List<String> stored) {
    if (source.linked() instanceof List<String> reported) {
      return new HashSet<>(reported);
    }
    Set<String> linked = new HashSet<>(source.mirrors());
    source.stalled().forEach(linked::remove);
    linked.addAll(stored);
    return linked;
  }

  private CompletableFuture<?> store(List<String> opposite) {
    CompletableFuture<?> cleared =
        opposite.isEmpty()
            ? CompletableFuture.allOf(
                views().replaceAll(Map.of()),
                starts().replaceAll(Map.of()),
                new HeldOffsets(host, link).clear())
            : completedFuture(null);
    return cleared.thenCompose(_ ->
        host.update(link, List.of(OppositeTopics.replace(host.image(), link.name(), opposite))));
  }

  /// A former primary gets its side of a link when its source no longer mirrors it, so only its
  /// other link shows the two directions.
  private boolean isOppositeLink(Link other) {
    return other.remoteClusterId().equals(link.remoteClusterId())
        && other.state() != LinkState.STOPPED
        && (isEnabled() || new TwoWayLink(host, other).isEnabled())
        && host.ledger(other).startedAsSource() != host.ledger(link).startedAsSource();
  }

  /// Whether this cluster writes the topic, and its link was created in the opposite direction.
  /// Links that were created in one direction stay one-way while only some of them have switched.
  private boolean isOppositeTopic(String id) {
    if (!(host.image().topics().getTopic(Uuid.fromString(id)) instanceof TopicImage topic)) {
      return false;
    }
    if (!(LinkedTopic.of(host.image(), topic.name()) instanceof LinkedTopic linked)) {
      return (!link.selectsTopic(topic.name()) || !link.prefix().isEmpty())
          && !host.ledger(link).startedAsSource();
    }
    if (linked.isMirror() || linked.link().equals(link.name())) {
      return false;
    }
    boolean startedHere =
        !(Link.find(host.image(), linked.link()) instanceof Link other)
            || other.state() == LinkState.STOPPED
            || host.ledger(other).startedAsSource();
    return startedHere != host.ledger(link).startedAsSource();
  }

  /// Also records the views, and the offsets at which a new one starts.
  public CompletableFuture<Groups> classify(Set<String> atSource, GroupSurvey survey) {
    return isEnabled()
        ? new GroupOwners(host, link)
            .askPeer(VIEWS, new LinkName(link.name()))
            .thenCompose(remote -> classify(atSource, survey, Set.copyOf(remote)))
        : completedFuture(Groups.NONE);
  }

  private CompletableFuture<Groups> classify(
      Set<String> atSource, GroupSurvey survey, Set<String> remoteViews) {
    Set<String> localViews = Set.copyOf(localViews(host));
    Set<String> hadMembers =
        survey.groups().stream()
            .filter(group -> !group.protocol().isEmpty())
            .map(GroupActivity::id)
            .collect(Collectors.toSet());
    // In a former primary, the groups that have moved away have had members too.
    boolean formerPrimary = link.isFormerPrimary(host.image());
    boolean complete = survey.coversAll(host.image());
    var owners = new GroupOwners(host, link);
    var groups = new Groups(new TreeSet<>(), new HashSet<>());
    Map<String, Boolean> views = new TreeMap<>();
    for (String id : atSource) {
      boolean mayRunHere =
          hadMembers.contains(id)
              || localViews.contains(id)
              || (!complete
                  && !survey.shards().contains(host.broker().groups().service().partitionFor(id)));
      if (localViews.contains(id) || remoteViews.contains(id)) {
        boolean started = !owners.get(id).isCopied() || (formerPrimary && mayRunHere);
        views.put(id, started);
        if (!started) {
          groups.held.add(id);
        }
      } else if (!link.prefix().isEmpty() || (mayRunHere && !formerPrimary)) {
        groups.held.add(id);
      }
      if (remoteViews.contains(id) || (hadMembers.contains(id) && owners.get(id).isCopied())) {
        groups.canSkip.add(id);
      }
    }
    return views().replaceAll(views).thenCompose(_ -> storeStarts()).thenApply(_ -> groups);
  }

  /// Offset 0 may be out of range, which would let a new view reset to the end.
  private CompletableFuture<?> storeStarts() {
    if (!link.prefix().isEmpty() || link.isFormerPrimary(host.image())) {
      return completedFuture(null);
    }
    return host.brokers()
        .partitions(link)
        .thenCompose(logs -> {
          Map<PartitionKey, Long> rows = new HashMap<>();
          for (TopicIdPartition id : link.partitions(host.image())) {
            long start =
                logs.get(id.topicPartition()) instanceof LinkedPartitionStatus log
                        && log.startOffset() instanceof Long reported
                    ? reported
                    : MirrorStarts.get(host.image(), link.name(), id.topicId(), id.partition());
            if (start > 0) {
              rows.put(PartitionKey.of(id), start);
            }
          }
          return starts().replaceAll(rows);
        });
  }

  public boolean isView(String group) {
    return views().get(group) != null;
  }

  /// Removes the source's progress from the offsets of views. One that has not started here gets
  /// offset 0, so that it repeats records even with `auto.offset.reset=latest`.
  public List<GroupOffset> withoutViewProgress(List<GroupOffset> offsets) {
    return offsets.stream()
        .filter(it -> !viewTable(link.name()).contains(host.image(), it.group(), true))
        .map(it -> isView(it.group()) ? it.resetTo(Math.min(it.offset(), 0)) : it)
        .toList();
  }

  /// The removals of the offsets that this link copied before it knew their groups to be views.
  public List<GroupOffset> outdatedCopies(List<GroupOffset> atSource, GroupSurvey survey) {
    if (!isEnabled() || !link.prefix().isEmpty() || link.state() != LinkState.MIRRORING) {
      return List.of();
    }
    Map<String, List<String>> topics = new HashMap<>();
    survey.groups().stream()
        .filter(it -> isView(it.id()))
        .forEach(it -> topics.put(it.id(), it.copiedTopics()));
    return atSource.stream()
        .filter(it -> topics.getOrDefault(it.group(), List.of()).contains(it.partition().topic()))
        .map(it -> it.resetTo(-1))
        .toList();
  }

  private LedgerRows<PartitionKey, Long> starts() {
    return new LedgerRows<>(host, link, MirrorStarts.table(link.name()));
  }

  private LedgerRows<String, Boolean> views() {
    return new LedgerRows<>(host, link, viewTable(link.name()));
  }

  /// By group: whether the view has started in this cluster.
  private static MetadataTable<String, Boolean> viewTable(String link) {
    return MetadataTable.of(
            TableRegistry.VIEWS,
            Codec.STRING,
            new Codec<Boolean>(started -> started ? "started" : "not-started", "started"::equals))
        .within(link);
  }
}
