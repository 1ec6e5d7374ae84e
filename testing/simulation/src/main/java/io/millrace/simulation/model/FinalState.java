package io.millrace.simulation.model;

import static io.millrace.simulation.program.Step.MS;

import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Options;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.scenario.FaultKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// The clusters at the end of a run, and the valid reasons for a record to be absent from them.
final class FinalState {
  final Program program;
  final ClientHistory clients;
  final OperatorHistory operator;
  final RestoresAreReported restores;

  /// The acknowledged records that commands have removed from all clusters.
  final List<Write.Item> removed = new ArrayList<>();

  /// The acknowledged records that compaction has replaced with records that a restore has undone.
  final List<Write.Item> replaced = new ArrayList<>();

  private final Map<String, ClusterView> views;
  private final long latestClockNanos;
  final long nowNanos;

  FinalState(Model model, Map<String, ClusterView> views) {
    this.program = model.program;
    this.clients = model.clients;
    this.operator = model.operator;
    this.restores = model.restores;
    this.views = views;
    this.nowNanos = model.nanos.getAsLong();
    this.latestClockNanos =
        nowNanos
            + program.clockErrorNanos()
            + (program.has("suspend") ? FaultKind.SHORT_SUSPEND.toNanos() : 0);
  }

  List<ClusterView> views() {
    return List.copyOf(views.values());
  }

  ClusterView view(String cluster) {
    return Objects.requireNonNull(views.get(cluster));
  }

  List<ClusterView> primaries() {
    return views.values().stream().filter(view -> operator.isPrimary(view.name())).toList();
  }

  Stream<Write.Item> items(ClusterView view, TopicPartition partition) {
    return view.log(partition).offsets().keySet().stream().map(clients::item);
  }

  boolean isMissing(Write.Item item, ClusterView view) {
    return !view.keeps(item)
        && !isCleanedUp(item, view)
        && !isRemovedByOperator(item, view)
        && !isAfterBackup(item)
        && !MissingKeysReturn.explains(this, item, view);
  }

  /// Whether a cluster reports that the record's remote segment may be gone, and a restore explains
  /// that.
  boolean isReportedUnreadable(Write.Item item) {
    // A cluster that failed over while it copied its log again has left its own records to the
    // other.
    return views.values().stream()
        .anyMatch(view ->
            (view.name().equals(item.write().cluster)
                    || operator.any(it -> it.isAt(item.write().cluster) && it.warnedOfRecopy()))
                && restores.mayHaveUndoneHealing(view.name(), operator)
                && Math.max(0, item.write().offset) < view.unreadableBelow(item.partition()));
  }

  /// Whether a restored cluster may lack the record, its marker, or its copy in a side topic.
  boolean isAfterBackup(Write.Item item) {
    Write write = item.write();
    return mayBeUnlisted(item)
        || operator
            .all("restore-cluster")
            .anyMatch(it ->
                !operator.switches().isEmpty()
                    || (it.isAt(write.cluster) && write.acknowledgedNanos > it.sentNanos));
  }

  /// Restored metadata does not list newer partitions and side topics. Their logs stay on disk.
  boolean mayBeUnlisted(Write.Item item) {
    Write write = item.write();
    return operator.any(it -> it.is("restore-metadata"))
        && (!operator.failoversAffecting(write).isEmpty()
            || item.partition().partition() >= topic(write.topic()).partitions()
            || operator.all("create-topics").anyMatch(it -> it.has("topic", write.topic())));
  }

  /// By the settings that the topic was created with.
  boolean isCleanedUp(Write.Item item, ClusterView view) {
    Program.SharedTopic topic = topic(item.write().topic());
    return (topic.isCompacted() && isSuperseded(item, view))
        || (topic.settings().has("retention.ms")
            && isExpired(item, topic.settings().number("retention.ms"))
            && isBeforeStart(item, view));
  }

  /// The same for a log that no longer exists.
  boolean mayBeCleanedUp(Write.Item item) {
    Program.SharedTopic topic = topic(item.write().topic());
    return (topic.isCompacted()
            && clients.items.values().stream()
                .anyMatch(other -> other.key().equals(item.key()) && !other.equals(item)))
        || (topic.settings().has("retention.ms")
            && isExpired(item, topic.settings().number("retention.ms") * 9 / 10));
  }

  boolean isRemovedByOperator(Write.Item item, ClusterView view) {
    String topic = item.write().topic();
    Predicate<Attempt> affects =
        it -> it.has("topic", topic) && item.write().beganNanos < it.acceptedNanos;
    boolean trimmed =
        operator
                .all("delete-records")
                .filter(affects)
                .anyMatch(it -> trims(it.step.options(), item))
            || operator
                .values(topic, "retention.ms")
                .anyMatch(ms -> isExpired(item, Long.parseLong(ms)))
            || operator.values(topic, "retention.bytes").findAny().isPresent();
    return (trimmed && isBeforeStart(item, view))
        || isCompactable(item, view)
        || operator.any(
            affects.and(it ->
                it.has("type", "unclean")
                    && it.step.options().integer("partition") == item.partition().partition()))
        || operator
            .all("delete-topics")
            .anyMatch(it -> it.has("topic", topic) && precedesCreation(item, it));
  }

  /// A broker acknowledges writes to a deleted topic until it learns of the deletion.
  private boolean precedesCreation(Write.Item item, Attempt deletion) {
    return operator
        .all("create-topics")
        .noneMatch(it ->
            it.has("topic", item.write().topic())
                && it.isAt(item.write().cluster)
                && it.sentNanos > deletion.acceptedNanos
                && it.acceptedNanos < item.write().beganNanos
                && program.scenario().nodes() == 1);
  }

  private static boolean trims(Options trim, Write.Item item) {
    return trim.integer("partition") == item.partition().partition()
        && (trim.number("offset") == -1 || item.write().offset < trim.number("offset"));
  }

  /// Replicas compact independently, so a leader may have removed such a record although the
  /// replica in this view still has it.
  boolean isCompactable(Write.Item item, ClusterView view) {
    return mayBeCompacted(item.write().topic()) && isSuperseded(item, view);
  }

  boolean mayBeCompacted(String topic) {
    return topic(topic).isCompacted()
        || operator.values(topic, "cleanup.policy").anyMatch(policy -> policy.contains("compact"));
  }

  private boolean isExpired(Write.Item item, long retentionMs) {
    return retentionMs >= 0 && (latestClockNanos - item.write().beganNanos) / MS >= retentionMs;
  }

  /// Retention and trims remove only a prefix. That of a former primary's log is no longer visible.
  private boolean isBeforeStart(Write.Item item, ClusterView view) {
    long start = view.log(item.partition()).startOffset();
    return !operator.failoversAffecting(item.write()).isEmpty()
        || (start > Math.max(0, item.write().offset)
            && items(view, item.partition())
                .limit(1)
                .noneMatch(first ->
                    first.write().acknowledgedNanos < item.write().beganNanos
                        && first.write().producer.kind() != ClientKind.PLAIN));
  }

  /// A tombstone may disappear only after the value that it deletes.
  boolean isExpiredTombstone(Write.Item item, ClusterView view) {
    return item.value().endsWith(ClientHistory.TOMBSTONE)
        && mayExpire(item)
        && !view.keeps(clients.item(item.key()));
  }

  private boolean mayExpire(Write.Item tombstone) {
    Options settings = topic(tombstone.write().topic()).settings();
    return settings.has("delete.retention.ms")
        && isExpired(tombstone, settings.number("delete.retention.ms"));
  }

  private boolean isSuperseded(Write.Item item, ClusterView view) {
    if (item.value().endsWith(ClientHistory.TOMBSTONE)) {
      // Healing restores the value of a key whose tombstone has expired in the diverged tail.
      return isExpiredTombstone(item, view)
          || (mayExpire(item) && !operator.failoversAffecting(item.write()).isEmpty());
    }
    if (item.key().equals(item.value())) {
      Write.Item tombstone = clients.items.get(item.key() + ClientHistory.TOMBSTONE);
      if (tombstone == null || mayExpire(tombstone)) {
        return tombstone != null;
      }
    }
    Predicate<Write.Item> supersedes = other -> other.maySupersede(item);
    return items(view, item.partition()).anyMatch(supersedes)
        || (!operator.failoversAffecting(item.write()).isEmpty()
            && clients.items.values().stream().filter(supersedes).anyMatch(this::isSaved));
  }

  /// After two failovers, a record can be in the side topic of a cluster that only mirrored it.
  boolean isSaved(Write.Item item) {
    return views.values().stream().anyMatch(view -> view.saved(item));
  }

  private Program.SharedTopic topic(String name) {
    return program.topics().get(program.topicNames().indexOf(name));
  }
}
