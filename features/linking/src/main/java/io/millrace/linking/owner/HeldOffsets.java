package io.millrace.linking.owner;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.Operation;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkState;
import io.millrace.coordination.group.GroupActivity;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.ledger.Ledger;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.BrokerOperations.GroupOffset;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations;
import io.millrace.metadata.link.LinkedTopic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.TopicImage;

/// The source's group offsets in a *two-way* link, whose source also mirrors this cluster.
///
/// A group may then be a view, which reads all records in each cluster, or a worker, which reads
/// them at their primary. Both look the same until the view has found the mirror, and a copied
/// offset would make it skip records. So offsets stay in the ledger until a switch, and are dropped
/// for groups that have consumed a mirror in either cluster.
///
/// Without a prefix, the clusters may be each other's standby. There this applies only to the
/// groups that also run in this cluster, and the others are copied as in a one-way link.
public record HeldOffsets(LinkHost host, Link link) {
  /// The groups that have consumed a mirror at the receiver, and that the caller may describe.
  public static final Operation<LinkName, List<String>> VIEWS =
      PeerOperations.peer("views", LinkName.class, new TypeReference<>() {}, null);

  /// These bound the metadata. After a failover, a group without a current row repeats records.
  private static final int MAX_ROWS = 10_000;

  private static final int MAX_WRITES_PER_ROUND = 200;

  private static final String ENABLED = "enabled";
  private static final String VIEW = "view ";
  private static final String OFFSET = "offset ";

  /// The source's groups that need more than a copy of their offsets.
  ///
  /// @param held get their offsets at a switch
  /// @param views never get them
  /// @param canSkip may be views, so a copied offset can make them skip records
  public record Groups(Set<String> held, Set<String> views, Set<String> canSkip) {
    public static final Groups NONE = new Groups(Set.of(), Set.of(), Set.of());
  }

  public static List<String> localViews(LinkHost host) {
    return Link.all(host.image()).stream()
        .filter(it -> new HeldOffsets(host, it).isEnabled())
        .flatMap(it -> new GroupOwners(host, it).localGroups().stream())
        .distinct()
        .toList();
  }

  public boolean isEnabled() {
    return rows().get(ENABLED) != null;
  }

  /// The result is stored, because both links have the same direction after a switch.
  public CompletableFuture<?> detect() {
    if (link.isMesh() || isEnabled()) {
      return completedFuture(null);
    }
    // A former primary gets its side of the link when its source no longer mirrors it.
    if (link.isFormerPrimary(host.image())
        && Link.all(host.image()).stream()
            .anyMatch(it ->
                it.remoteClusterId().equals(link.remoteClusterId())
                    && new HeldOffsets(host, it).isEnabled())) {
      return rows().put(ENABLED, "true");
    }
    return host.sourceInfo(link)
        .thenCompose(source ->
            source.mirrors().stream().anyMatch(this::isOppositeTopic)
                ? rows().put(ENABLED, "true")
                : completedFuture(null));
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

  /// Records the views, and removes the offsets that are no longer held.
  public CompletableFuture<Groups> refresh(List<GroupOffset> atSource, GroupSurvey survey) {
    return new GroupOwners(host, link)
        .askPeer(VIEWS, new LinkName(link.name()))
        .thenCompose(remote -> {
          Groups groups = classify(atSource, survey, Set.copyOf(remote));
          Set<String> keys =
              atSource.stream()
                  .filter(it -> groups.held.contains(it.group()))
                  .map(this::key)
                  .collect(Collectors.toCollection(HashSet::new));
          keys.add(ENABLED);
          Map<String, String> next = rows().all();
          next.keySet().retainAll(keys);
          groups.views.stream().limit(MAX_ROWS).forEach(group -> next.put(VIEW + group, "true"));
          return rows().replaceAll(next).thenApply(_ -> groups);
        });
  }

  private Groups classify(List<GroupOffset> atSource, GroupSurvey survey, Set<String> remoteViews) {
    Set<String> localViews = Set.copyOf(localViews(host));
    // In a former primary, the groups that have moved away have had members too.
    boolean formerPrimary = link.isFormerPrimary(host.image());
    Set<String> runningHere =
        formerPrimary
            ? localViews
            : survey.groups().stream()
                .filter(group -> !group.protocol().isEmpty())
                .map(GroupActivity::id)
                .collect(Collectors.toSet());
    boolean complete = formerPrimary || survey.coversAll(host.image());
    var owners = new GroupOwners(host, link);
    var groups = new Groups(new TreeSet<>(), new TreeSet<>(), new HashSet<>(remoteViews));
    for (String id : atSource.stream().map(GroupOffset::group).distinct().toList()) {
      if (!owners.get(id).isCopied()) {
        groups.views.add(id);
      } else if (!link.prefix().isEmpty() || runningHere.contains(id)) {
        (localViews.contains(id) || remoteViews.contains(id) ? groups.views : groups.held).add(id);
        groups.canSkip.add(id);
      } else if (!complete
          && !survey.shards().contains(host.broker().groups().service().partitionFor(id))) {
        // The group may run here, but its coordinator has not responded.
        (isView(id) ? groups.views : groups.held).add(id);
      }
    }
    return groups;
  }

  /// @return the offsets that were stored; the others must be offered again
  public CompletableFuture<List<GroupOffset>> hold(List<GroupOffset> offsets) {
    boolean full = isFull();
    List<GroupOffset> due = new ArrayList<>(offsets);
    due.removeIf(it -> full && rows().get(key(it)) == null);
    Collections.rotate(due, host.random(due.size() + 1));
    List<GroupOffset> batch = due.stream().limit(MAX_WRITES_PER_ROUND).toList();
    return Requests.forAll(batch, it -> rows().put(key(it), ApiJson.write(it)))
        .thenApply(_ -> batch);
  }

  public boolean isFull() {
    return rows().all().size() >= MAX_ROWS;
  }

  public List<GroupOffset> all() {
    List<GroupOffset> offsets = new ArrayList<>();
    rows()
        .all()
        .forEach((key, json) -> {
          if (key.startsWith(OFFSET)) {
            GroupOffset offset = ApiJson.read(GroupOffset.class, json);
            if (key.equals(key(offset))) {
              offsets.add(offset);
            }
          }
        });
    return offsets;
  }

  public boolean isView(String group) {
    return rows().get(VIEW + group) != null;
  }

  /// A row is valid only until its topic is replaced, or changes its role.
  private String key(GroupOffset offset) {
    String topic =
        LinkedTopic.of(host.image(), offset.partition().topic()) instanceof LinkedTopic it
            ? it.topicId() + " " + it.sinceLeaderEpoch()
            : "";
    return OFFSET + topic + " " + offset.partition().partition() + " " + offset.group();
  }

  private LedgerRows rows() {
    return new LedgerRows(host, link, Ledger.HELD_OFFSETS);
  }
}
