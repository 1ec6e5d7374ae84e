package io.millrace.simulation.model;

import io.millrace.simulation.program.Options;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.Topology;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteRecordsRequest;

/// Whether a recorded command or fault explains an anomaly that a client or an observer sees in one
/// cluster during the run. A command counts from when it is sent, and a refused one never.
///
/// Partitions have the names that they have in this cluster.
public record Explanations(Model model, String cluster) {
  /// Commands after which every valid request still succeeds.
  private static final String[] HARMLESS = {
    "alter-broker-configs", "alter-partition-reassignments", "delete-records", "elect-leaders"
  };

  /// A link rejects writes at a mirror, and aborts the transactions from before a switch.
  private static final Set<Errors> LINK_ERRORS =
      EnumSet.of(
          Errors.POLICY_VIOLATION,
          Errors.TRANSACTION_ABORTABLE,
          Errors.INVALID_PRODUCER_EPOCH,
          Errors.INVALID_TXN_STATE);

  /// Whether committed offsets of the partition may have been used again since that time.
  public boolean mayHaveRewound(TopicPartition partition, long sinceNanos) {
    return grant(Excuse.REUSED_OFFSET, partition, hasRewind(partition, sinceNanos));
  }

  private boolean hasRewind(TopicPartition partition, long sinceNanos) {
    return mayTruncateMirror(partition)
        || uncleanElections(partition) > 0
        || model.faults.restores(cluster).anyMatch(it -> it.restoreNanos() > sinceNanos)
        || local("delete-topics").anyMatch(it -> it.names(partition));
  }

  /// Whether so many leaders of the partition may have lacked committed records.
  ///
  /// @param byFaults the unclean elections that faults have caused
  public boolean mayLackRecords(TopicPartition partition, int leaders, long byFaults) {
    return grant(
        Excuse.UNCLEAN_LEADER,
        partition + " " + leaders,
        leaders <= uncleanElections(partition) + byFaults);
  }

  private long uncleanElections(TopicPartition partition) {
    return local("elect-leaders")
        .filter(it -> it.has("type", "unclean") && it.names(partition))
        .count();
  }

  /// Whether the replicas of a mirror may still be following a truncation by their link.
  ///
  /// @param ledNanos when the next leader began; [Long#MAX_VALUE] if there is none yet
  public boolean mayFollowTruncation(TopicPartition partition, long ledNanos) {
    return model.nanos.getAsLong() < model.faults.propagatedNanos(ledNanos)
        && grant(Excuse.MIRROR_TRUNCATION, partition, mayTruncateMirror(partition));
  }

  /// Whether a link may have replaced this copy of the partition, or a part of it: the roles or the
  /// source's log may have changed, or a mirror has lagged for long enough to miss what expires. A
  /// record's age includes its retries, so half of the retention suffices.
  private boolean mayTruncateMirror(TopicPartition partition) {
    int index = model.program.topicNames().indexOf(Topology.sharedName(partition.topic()));
    if (index < 0 || !model.operator.mayMirror(cluster)) {
      return false;
    }
    Options settings = model.program.topics().get(index).settings();
    return Stream.of("retention.ms", "delete.retention.ms")
            .filter(settings::has)
            .map(settings::number)
            .anyMatch(ms -> ms >= 0 && model.operator.longestLagMs() >= ms / 2)
        || model.program.topology().clusters().stream().anyMatch(this::wasReplaced)
        || model.operator.any(it ->
            it.step.options().has("link")
                ? !it.is("links/pause")
                : it.names(partition)
                    && (it.replacesLog()
                        || it.is("delete-records")
                        || it.step.options().has("set")));
  }

  /// Whether the partition may have lost the state of a producer.
  ///
  /// @param lastOffset of its last batch before the rejected one; -1 if unknown
  /// @param startNanos when the producer started
  public boolean mayHaveLostProducer(TopicPartition partition, long lastOffset, long startNanos) {
    return grant(
        Excuse.LOST_PRODUCER,
        partition,
        hasRewind(partition, startNanos)
            || trims(partition)
                .anyMatch(it -> it.acceptedNanos > startNanos && trimOffset(it) > lastOffset)
            || model.operator.any(it ->
                it.isAt(cluster)
                    && it.configures(partition.topic())
                    && it.settingKey().startsWith("retention.")));
  }

  /// Whether a command has asked to delete this offset. A leader may have done so without a
  /// response, although its successor has the record.
  public boolean mayBeTrimmed(TopicPartition partition, long offset) {
    return grant(
        Excuse.REMOVED_UNREAD,
        partition + "@" + offset,
        trims(partition).anyMatch(it -> trimOffset(it) > offset));
  }

  /// Whether a valid request of a client of this topic may fail with this error, which is not
  /// retriable.
  public boolean mayRefuse(String topic, Errors error) {
    return grant(
        Excuse.REFUSAL,
        topic + " " + error,
        (LINK_ERRORS.contains(error) && mayBeMirror())
            || (error == Errors.INVALID_TIMESTAMP && model.faults.hasWrongClock(cluster))
            || wasDisrupted(topic));
  }

  /// Whether a producer's epoch or transaction may have ended or returned without its doing.
  public boolean mayHaveResetTransactions(String topic) {
    return grant(
        Excuse.TRANSACTION_STATE,
        topic,
        !model.operator.switches().isEmpty() || wasDisrupted(topic));
  }

  /// A group or a transactional id also belongs to the links of other origins.
  private boolean mayBeMirror() {
    return model.operator.mayMirror(cluster) || model.program.topology().origins().size() > 1;
  }

  private boolean wasDisrupted(String topic) {
    String shared = Topology.sharedName(topic);
    return wasReplaced(cluster)
        || model.operator.any(it ->
            it.has("type", "unclean")
                || (!it.is(HARMLESS)
                    && !it.step.options().has("link")
                    && (!it.step.options().has("topic") || it.has("topic", shared))));
  }

  /// Whether anything but the members may have changed the offsets or the generation of a group.
  boolean mayHaveChanged(Program.Client group, TopicPartition partition) {
    return grant(
        Excuse.CHANGED_GROUP,
        partition,
        hasRewind(partition, 0)
            || wasReplaced(cluster)
            || model.operator.any(it -> it.has("group", group.name())));
  }

  /// Whether a consumer may get a batch with a wrong checksum.
  public boolean mayBeCorrupt() {
    return grant(Excuse.CORRUPT_BATCH, "reads", model.faults.hasCorruptedBatches(cluster));
  }

  public boolean mayHaveGrown(String topic) {
    return model.operator.all("create-partitions").anyMatch(it -> it.has("topic", topic));
  }

  /// Whether the topic may have grown without waiting for a coordinator. A broker gives up on one
  /// only after a fault, and a command that ended within a second has not.
  boolean mayHaveGrownWithoutCoordinator(String topic) {
    return grant(
        Excuse.UNCOORDINATED_GROWTH,
        topic,
        model.faults.in(cluster).findAny().isPresent()
            && model
                .operator
                .all("create-partitions")
                .filter(it -> it.has("topic", topic))
                .anyMatch(
                    it -> !it.isAt(cluster) || it.respondedNanos - it.sentNanos > Step.SECOND));
  }

  /// Counts the subject, if the excuse applies.
  public boolean grant(Excuse excuse, Object subject, boolean applies) {
    return model.excuses.grant(excuse, cluster + " " + subject, applies);
  }

  private boolean wasReplaced(String name) {
    return model.operator.replacementNanos(name) != Write.NEVER;
  }

  Stream<Attempt> trims(TopicPartition partition) {
    return local("delete-records").filter(it -> it.names(partition));
  }

  private static long trimOffset(Attempt trim) {
    long offset = trim.step.options().number("offset");
    return offset == DeleteRecordsRequest.HIGH_WATERMARK ? Long.MAX_VALUE : offset;
  }

  private Stream<Attempt> local(String... actions) {
    return model.operator.all(actions).filter(it -> it.isAt(cluster));
  }
}
