package io.millrace.linking.owner;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.coordination.group.GroupActivity;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.owner.Ownership.Owner;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.peer.Leaders;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/// Keeps the [Ownership] of groups in the ledger.
///
/// When a topic becomes a mirror, the link *adopts* the offsets that it already has, by marking
/// them as copies. From then on, an offset without that mark was committed at the mirror.
public record GroupOwners(LinkHost host, Link link) {

  /// By topic id: the topic's `sinceLeaderEpoch` when its offsets were last adopted.
  private static final MetadataTable<Uuid, Integer> ADOPTIONS =
      MetadataTable.of(TableRegistry.ADOPTIONS, Codec.UUID, Codec.INT);

  public record Adoption(Link link, int shard, List<String> groups) {}

  /// Marks the groups' offsets as copies. Returns true.
  public static final Operation<Adoption, Boolean> ADOPT =
      Operation.internal("links/broker/adopt", Adoption.class, new TypeReference<>() {});

  /// The groups that the receiver has recorded as its own, and that the caller may describe.
  public static final Operation<LinkName, List<String>> LOCAL_GROUPS =
      PeerOperations.peer("groups", LinkName.class, new TypeReference<>() {}, null);

  public Ownership get(String group) {
    return table(link.name()).getOrDefault(host.image(), group, Ownership.INITIAL);
  }

  public CompletableFuture<Void> put(String group, Ownership next) {
    return rows().put(group, next.equals(Ownership.INITIAL) ? null : next);
  }

  public List<String> localGroups() {
    return rows().keys().stream().filter(group -> !get(group).isCopied()).toList();
  }

  /// The mirrors whose offsets have been adopted, or the link's other topics.
  private Set<String> topics(boolean adopted) {
    SortedMap<String, LinkedTopic> topics = link.topics(host.image());
    topics.values().removeIf(topic -> isAdopted(topic) != adopted);
    return topics.keySet();
  }

  private boolean isAdopted(LinkedTopic topic) {
    return topic.isMirror()
        && ADOPTIONS.contains(host.image(), topic.topicId(), topic.sinceLeaderEpoch());
  }

  /// Whether this cluster has been the primary since the last adoption.
  public boolean awaitsAdoption() {
    return link.topics(host.image()).values().stream()
        .anyMatch(topic -> !isAdopted(topic) && (topic.isFormerPrimary() || !topic.isMirror()));
  }

  /// Gives the ownership of a group, including a change that is not recorded yet.
  public Function<GroupActivity, Ownership> observer() {
    if (awaitsAdoption()) {
      return group -> get(group.id());
    }
    Set<String> adopted = topics(true);
    boolean formerPrimary = link.isFormerPrimary(host.image());
    boolean twoWay = new TwoWayLink(host, link).isEnabled();
    return activity -> {
      if (isWorker(activity)) {
        return Ownership.INITIAL;
      }
      GroupActivity group = twoWay ? activity.withoutOtherMembers() : activity;
      Ownership stored = get(group.id());
      return stored.observe(
          stored.owner() == Owner.LINK ? group.within(adopted) : group, formerPrimary);
    };
  }

  /// A worker's offsets are always those of the topic's primary.
  private boolean isWorker(GroupActivity group) {
    return link.isMesh() && !group.protocol().equals(GroupActivity.SHARE);
  }

  /// Records the changes that clients have caused. Does not need the source.
  public CompletableFuture<GroupSurvey> refresh() {
    return GroupSurvey.collect(host, link)
        .thenCompose(survey -> {
          Map<String, Ownership> next = new TreeMap<>();
          if (survey.coversAll(host.image()) && !topics(true).isEmpty()) {
            rows().keys().stream()
                .filter(link::selectsGroup)
                .forEach(group -> next.put(group, Ownership.INITIAL));
          }
          var observer = observer();
          survey.groups().forEach(group -> next.put(group.id(), observer.apply(group)));
          return putAll(next).thenApply(_ -> survey);
        });
  }

  /// Adopts the offsets of new mirrors. Must succeed before offsets are copied to them.
  ///
  /// @param atSource the groups that have offsets at the source
  public CompletableFuture<?> maybeAdopt(GroupSurvey survey, Set<String> atSource) {
    Set<String> pending = topics(false);
    if (pending.isEmpty()) {
      return completedFuture(null);
    }
    boolean demoted = awaitsAdoption();
    return maybeRecordRegional()
        .thenCompose(_ -> {
          if (!survey.coversAll(host.image())) {
            return completedFuture(null);
          }
          Map<String, Ownership> next = new TreeMap<>();
          for (GroupActivity group : survey.groups()) {
            String id = group.id();
            if (!isWorker(group) && (demoted || !group.within(pending).commits().isEmpty())) {
              boolean known = atSource.contains(id);
              next.put(
                  id, demoted || known ? get(id).adopt(group, known) : get(id).to(Owner.LOCAL));
            }
          }
          List<String> copied = next.keySet().stream().filter(atSource::contains).toList();
          return putAll(next)
              .thenCompose(_ -> markAsCopies(copied))
              .thenCompose(_ -> recordAdoption(pending))
              .thenRun(() -> {});
        });
  }

  /// A group that the new primary has recorded as its own runs in both clusters, so its offsets
  /// here are not adopted. If it has none, the next refresh returns it to the link.
  public CompletableFuture<?> maybeRecordRegional() {
    return awaitsAdoption()
        ? askPeer(LOCAL_GROUPS, new LinkName(link.name()))
            .thenCompose(
                groups -> Requests.forAll(groups, group -> put(group, get(group).to(Owner.LOCAL))))
        : completedFuture(null);
  }

  /// These groups have advanced at the source, so a later commit here is another consumer's.
  public CompletableFuture<?> onMoved(Collection<String> groups) {
    List<String> moved =
        groups.stream().filter(group -> get(group).owner() == Owner.MOVING).toList();
    return markAsCopies(moved)
        .thenCompose(_ -> Requests.forAll(moved, group -> put(group, Ownership.INITIAL)));
  }

  /// Empty if the remote cluster runs a release that does not have the operation.
  public <Q> CompletableFuture<List<String>> askPeer(
      Operation<Q, List<String>> operation, Q request) {
    return host.callRemote(link, operation, request)
        .exceptionallyCompose(failure ->
            Requests.isUnknownOperation(failure)
                ? completedFuture(List.of())
                : failedFuture(failure));
  }

  private CompletableFuture<?> markAsCopies(List<String> groups) {
    Map<Integer, Integer> leaders = Leaders.coordinators(host.image());
    Map<Integer, List<String>> byShard =
        groups.stream()
            .filter(group -> get(group).isCopied())
            .collect(
                Collectors.groupingBy(
                    host.broker().groups().service()::partitionFor,
                    TreeMap::new,
                    Collectors.toList()));
    return Requests.forAll(
        byShard.entrySet(),
        shard ->
            host.brokers()
                .call(
                    leaders.getOrDefault(shard.getKey(), -1),
                    ADOPT,
                    new Adoption(link, shard.getKey(), shard.getValue())));
  }

  private CompletableFuture<?> recordAdoption(Set<String> names) {
    SortedMap<String, LinkedTopic> topics = link.topics(host.image());
    topics.keySet().retainAll(names);
    return host.update(
        link,
        topics.values().stream()
            .filter(LinkedTopic::isMirror)
            .map(topic ->
                LinkUpdate.of(
                    ADOPTIONS.put(host.image(), topic.topicId(), topic.sinceLeaderEpoch())))
            .toList());
  }

  private CompletableFuture<?> putAll(Map<String, Ownership> next) {
    return Requests.forAll(next.entrySet(), row -> put(row.getKey(), row.getValue()));
  }

  private LedgerRows<String, Ownership> rows() {
    return new LedgerRows<>(host, link, table(link.name()));
  }

  /// By group. The rows outlive their link, which is deleted and created to change its filters.
  private static MetadataTable<String, Ownership> table(String link) {
    return MetadataTable.of(TableRegistry.GROUPS, Codec.STRING, Ownership.CODEC).within(link);
  }
}
