package io.millrace.linking.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LinkProblem;
import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.coordination.group.GroupActivity;
import io.millrace.linking.atomicity.OffsetGate;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.owner.ActiveGroups;
import io.millrace.linking.owner.GroupOwners;
import io.millrace.linking.owner.GroupSurvey;
import io.millrace.linking.owner.HeldOffsets;
import io.millrace.linking.owner.Ownership.Owner;
import io.millrace.linking.owner.TwoWayLink;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.BrokerOperations;
import io.millrace.linking.state.BrokerOperations.GroupOffset;
import io.millrace.linking.state.BrokerOperations.OffsetImport;
import io.millrace.linking.state.Link;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.image.TopicImage;

/// Sends a source's group offsets to this cluster's group coordinators: those that have changed,
/// and all of them before they would expire. An offset never passes the mirror's high watermark.
public final class GroupSync {
  /// Stays below the size limit of an operation with 4 KB of metadata each.
  private static final int OFFSETS_PER_REQUEST = 500;

  private static final int MAX_LISTED_HELD_GROUPS = 100;

  private record Key(String group, TopicPartition partition) {
    Key(GroupOffset offset) {
      this(offset.group(), offset.partition());
    }
  }

  private record Copied(long offset, String metadata, long nanos) {}

  private final LinkHost host;
  private final ShareGroupSync shares;
  private final RegionalGroups regional;
  private final ActiveGroups active = new ActiveGroups();

  /// A cache that avoids repeated writes. [GroupOwners] decides which groups may be written.
  private final Map<Key, Copied> copied = new HashMap<>();

  private final SortedSet<String> skipped = new TreeSet<>();
  private final GroupPermissions permissions = new GroupPermissions();
  private Set<String> denied = Set.of();
  private boolean twoWay;
  private TwoWayLink.Groups twoWayGroups = TwoWayLink.Groups.NONE;
  private Set<String> atSource = Set.of();
  private int nextHeldBucket;

  public GroupSync(LinkHost host) {
    this.host = host;
    this.regional = new RegionalGroups(host);
    this.shares = new ShareGroupSync(host);
  }

  /// @param drained whether the mirror has all records
  public CompletableFuture<?> syncShareGroups(Link link, RemoteMetadata source, boolean drained) {
    return shares.sync(new SourceGroups(host, link, source), drained);
  }

  public List<GroupOffset> copiedShareStarts() {
    return shares.copiedStarts();
  }

  /// The offsets in this cluster have been lowered to these limits.
  public void onRewind(Map<TopicPartition, Long> limits) {
    shares.onRewind(limits);
    active.onRewind(limits);
    copied.keySet().removeIf(key -> isHeld(key.group) && limits.containsKey(key.partition));
    copied.replaceAll((key, last) ->
        limits.get(key.partition) instanceof Long limit && last.offset > limit
            ? new Copied(limit, "", last.nanos)
            : last);
  }

  public CompletableFuture<?> checkPermissions(Link link, RemoteMetadata source) {
    return permissions.maybeRefresh(new SourceGroups(host, link, source));
  }

  /// The selected groups that the source lists, but that the link may not describe.
  public List<String> denied() {
    return Stream.concat(shares.denied().stream(), denied.stream()).toList();
  }

  public List<LinkProblem> problems() {
    return regional.problems();
  }

  public List<String> describeSkipped() {
    List<String> lines = new ArrayList<>(permissions.warnings());
    denied()
        .forEach(group ->
            lines.add(
                "Group " + group + " is not copied: the link lacks DESCRIBE on it at the source."));
    twoWayGroups.held().stream()
        .filter(group -> !skipped.contains(group))
        .limit(MAX_LISTED_HELD_GROUPS)
        .forEach(group ->
            lines.add(
                "Group "
                    + group
                    + " is not copied: its kind is unknown, so it repeats the records if it reads the mirror. Otherwise a switch gives it the source's offsets."));
    if (twoWayGroups.held().size() > MAX_LISTED_HELD_GROUPS) {
      lines.add(
          "In all, the offsets of "
              + twoWayGroups.held().size()
              + " groups are held until a switch.");
    }
    Stream.concat(shares.skipped().stream(), skipped.stream())
        .map(group ->
            "Group "
                + group
                + (twoWay
                    ? " is not copied: it has consumed a mirror, so each region keeps its own offsets."
                    : " is not copied: it has consumed or was reset in this cluster. Delete it here to copy it again."))
        .forEach(lines::add);
    return lines;
  }

  /// Fetches the offsets, and commits those that have changed and that the gate lets pass.
  public CompletableFuture<Boolean> sync(Link link, RemoteMetadata source, OffsetGate gate) {
    return fetch(link, source, false)
        .thenCompose(
            offsets -> gate.pass(link, source, offsets.stream().filter(this::isDue).toList()))
        .thenCompose(offsets -> admit(link, offsets))
        .thenCompose(offsets ->
            new GroupOwners(host, link)
                .onMoved(active.deferred().stream().map(GroupOffset::group).distinct().toList())
                .thenCompose(_ -> holdOrStore(link, offsets)));
  }

  private boolean isHeld(String group) {
    return twoWayGroups.held().contains(group);
  }

  private CompletableFuture<Boolean> holdOrStore(Link link, List<GroupOffset> offsets) {
    List<GroupOffset> held = offsets.stream().filter(it -> isHeld(it.group())).toList();
    List<GroupOffset> others = offsets.stream().filter(it -> !isHeld(it.group())).toList();
    return twoWay ? hold(link, held).thenCompose(_ -> store(link, others)) : store(link, others);
  }

  private CompletableFuture<Boolean> hold(Link link, List<GroupOffset> offsets) {
    return new HeldOffsets(host, link)
        .update(
            offsets,
            group -> !link.selectsGroup(group) || (atSource.contains(group) && !isHeld(group)),
            nextHeldBucket)
        .thenCompose(round -> {
          nextHeldBucket = round.nextBucket();
          if (round.overflowed()) {
            regional.onOverflow();
          }
          List<String> advanced = new ArrayList<>();
          for (GroupOffset it : round.stored()) {
            if (copied.put(new Key(it), new Copied(it.offset(), it.metadata(), host.nanos()))
                    instanceof Copied last
                && last.offset != it.offset()) {
              advanced.add(it.group());
            }
          }
          return new GroupOwners(host, link).onMoved(advanced).thenApply(_ -> true);
        });
  }

  /// A log that may still be truncated does not bound an offset, so that is not kept for a
  /// failover.
  private CompletableFuture<List<GroupOffset>> admit(Link link, List<GroupOffset> offsets) {
    return offsets.stream().noneMatch(it -> isHeld(it.group()) || active.contains(it.group()))
        ? completedFuture(offsets)
        : host.brokers()
            .partitions(link)
            .thenApply(logs ->
                active.admit(
                    offsets.stream()
                        .filter(it ->
                            logs.get(it.partition()) instanceof LinkedPartitionStatus log
                                && log.verified())
                        .toList()));
  }

  /// Before a planned switch: every offset must be final and stored.
  public CompletableFuture<Boolean> syncLast(Link link, RemoteMetadata source) {
    return new DeadLetterTopics(host, link)
        .createMissing()
        .thenCompose(_ -> fetch(link, source, true))
        .thenCompose(offsets -> store(link, offsets));
  }

  /// The last step of a failover, with the offsets of its closed cut.
  public CompletableFuture<Boolean> commit(Link link, List<GroupOffset> offsets) {
    return CompletableFuture.allOf(
            new GroupOwners(host, link).refresh(), new DeadLetterTopics(host, link).createMissing())
        .thenCompose(_ -> store(link, new HeldOffsets(host, link).all().toList()))
        .thenCompose(heldStored ->
            store(link, active.deferred())
                .thenCompose(_ -> store(link, offsets))
                .thenApply(stored -> stored && heldStored));
  }

  private CompletableFuture<List<GroupOffset>> fetch(
      Link link, RemoteMetadata source, boolean last) {
    Set<String> unauthorized = new TreeSet<>();
    var twoWayLink = new TwoWayLink(host, link);
    var owners = new GroupOwners(host, link);
    return new SourceGroups(host, link, source)
        .fetch(last, unauthorized)
        .thenCombine(twoWayLink.detect(), (offsets, _) -> offsets)
        .thenCompose(offsets -> {
          denied = unauthorized;
          twoWay = twoWayLink.isEnabled();
          Set<String> groups = groupsOf(offsets);
          return owners
              .refresh()
              .thenCompose(full -> {
                GroupSurvey survey = twoWay ? full.withoutOtherMembers() : full;
                observe(link, survey);
                return owners
                    .maybeAdopt(survey, groups)
                    .thenCompose(_ ->
                        link.isMesh()
                            ? RegionalGroups.withRemovals(
                                new SourceGroups(host, link, source), offsets, survey)
                            : completedFuture(offsets))
                    .thenCompose(all -> classify(link, all, full).thenApply(_ -> all));
              })
              .thenApply(all -> {
                Set<String> local = Set.copyOf(owners.localGroups());
                List<GroupOffset> owned =
                    twoWayLink.withoutViewProgress(all).stream()
                        .filter(it -> !local.contains(it.group()))
                        .toList();
                skipped.clear();
                groups.stream()
                    .filter(it -> local.contains(it) || twoWayLink.isView(it))
                    .forEach(skipped::add);
                copied.keySet().retainAll(owned.stream().map(Key::new).collect(Collectors.toSet()));
                return owned;
              });
        });
  }

  private CompletableFuture<?> classify(Link link, List<GroupOffset> offsets, GroupSurvey survey) {
    var twoWayLink = new TwoWayLink(host, link);
    Set<String> groups = groupsOf(offsets);
    return twoWayLink
        .classify(groups, survey)
        .thenCompose(next -> {
          copied.keySet().removeIf(key -> isHeld(key.group) != next.held().contains(key.group));
          twoWayGroups = next;
          atSource = groups;
          regional.observe(link, survey, next.canSkip());
          return store(link, twoWayLink.outdatedCopies(offsets, survey));
        });
  }

  private static Set<String> groupsOf(List<GroupOffset> offsets) {
    return offsets.stream().map(GroupOffset::group).collect(Collectors.toSet());
  }

  private void observe(Link link, GroupSurvey survey) {
    forgetDeleted(survey);
    if (link.isMesh()) {
      // A worker's commit at a mirror is replaced.
      survey
          .groups()
          .forEach(group ->
              group.commits().forEach(it -> copied.remove(new Key(group.id(), it.partition()))));
    } else {
      active.observe(survey, survey.coversAll(host.image()), host.nanos());
    }
  }

  /// A group that was deleted here is copied again, even if it is idle at the source.
  private void forgetDeleted(GroupSurvey survey) {
    if (survey.coversAll(host.image())) {
      Set<String> existing =
          survey.groups().stream().map(GroupActivity::id).collect(Collectors.toSet());
      copied.keySet().removeIf(key -> !existing.contains(key.group) && !isHeld(key.group));
    }
  }

  private boolean isDue(GroupOffset offset) {
    return !(copied.get(new Key(offset)) instanceof Copied last)
        || last.offset != offset.offset()
        || !last.metadata.equals(offset.metadata())
        || (host.nanos() - last.nanos) / 1_000_000 > host.settings().offsetRetentionMs() / 4;
  }

  /// @return whether the offsets of all groups that the link owns were stored
  private CompletableFuture<Boolean> store(Link link, List<GroupOffset> all) {
    var owners = new GroupOwners(host, link);
    var twoWayLink = new TwoWayLink(host, link);
    List<GroupOffset> offsets =
        twoWayLink.withoutViewProgress(all).stream()
            .filter(it -> owners.get(it.group()).isCopied())
            .toList();
    if (offsets.isEmpty()) {
      return completedFuture(true);
    }
    if (!(host.image().topics().getTopic(Topic.GROUP_METADATA_TOPIC_NAME)
        instanceof TopicImage shards)) {
      // The lookup creates the topic.
      return host.local(
              new FindCoordinatorRequestData()
                  .setCoordinatorKeys(List.of(offsets.getFirst().group())))
          .thenApply(_ -> false);
    }
    return host.brokers()
        .partitions(link)
        .thenCompose(partitions -> {
          Map<Integer, List<GroupOffset>> byShard = new TreeMap<>();
          for (GroupOffset offset : offsets) {
            if (partitions.get(offset.partition()) instanceof LinkedPartitionStatus log
                && (log.verified() || !link.state().fetches())) {
              byShard
                  .computeIfAbsent(
                      host.broker().groups().service().partitionFor(offset.group()),
                      _ -> new ArrayList<>())
                  .add(
                      within(
                          log,
                          twoWayLink.isView(offset.group()) ? fromStart(log, offset) : offset));
            }
          }
          return Requests.forAll(
                  byShard.entrySet(),
                  shard ->
                      Requests.inChunks(
                              shard.getValue(),
                              OFFSETS_PER_REQUEST,
                              chunk -> send(shards, new OffsetImport(link, shard.getKey(), chunk)))
                          .thenApply(_ -> shard.getValue().size()))
              .thenApply(counts ->
                  counts.stream().mapToInt(Integer::intValue).sum() == offsets.size()
                      && offsets.stream().allMatch(it -> owners.get(it.group()).isCopied()));
        });
  }

  /// Offset 0 may be out of range, which would let the consumer reset to the end.
  private static GroupOffset fromStart(LinkedPartitionStatus log, GroupOffset offset) {
    return offset.offset() == 0 && log.startOffset() instanceof Long start
        ? offset.resetTo(start)
        : offset;
  }

  private GroupOffset within(LinkedPartitionStatus log, GroupOffset offset) {
    return new GroupOffset(
        offset.group(),
        offset.partition(),
        Math.min(offset.offset(), log.endOffset()),
        offset.offset() > log.endOffset() ? -1 : offset.leaderEpoch(),
        offset.metadata(),
        !isHeld(offset.group()) && copied.get(new Key(offset)) instanceof Copied last
            ? last.offset
            : -1);
  }

  private CompletableFuture<?> send(TopicImage shards, OffsetImport request) {
    int leader = Objects.requireNonNull(shards.partitions().get(request.shard())).leader;
    return host.brokers()
        .call(leader, BrokerOperations.IMPORT_OFFSETS, request)
        .whenComplete((refused, failure) -> {
          for (GroupOffset offset : request.offsets()) {
            if (failure != null || refused.contains(offset.group())) {
              copied.remove(new Key(offset));
            } else {
              copied.put(
                  new Key(offset), new Copied(offset.offset(), offset.metadata(), host.nanos()));
            }
          }
        })
        .thenCompose(refused -> recordOwners(request, refused));
  }

  /// The next survey finds out whether a refused group also consumes here.
  private CompletableFuture<?> recordOwners(OffsetImport request, List<String> refused) {
    var owners = new GroupOwners(host, request.link());
    List<String> advanced =
        request.offsets().stream()
            .filter(it -> it.previous() >= 0 && it.previous() != it.offset())
            .map(GroupOffset::group)
            .distinct()
            .toList();
    return Requests.forAll(refused, group -> owners.put(group, owners.get(group).to(Owner.RESET)))
        .thenCompose(_ -> owners.onMoved(advanced));
  }
}
