package io.millrace.simulation.model;

import io.millrace.simulation.program.Options;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.Topology;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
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

  /// Whether committed offsets of the partition may have been used again since that time.
  public boolean mayHaveRewound(TopicPartition partition, long sinceNanos) {
    return mayTruncateMirror(partition)
        || uncleanElections(partition) > 0
        || model.faults.restores(cluster).anyMatch(it -> it.restoreNanos() > sinceNanos)
        || local("delete-topics").anyMatch(it -> it.names(partition));
  }

  /// Each may elect one leader that lacks committed records.
  public long uncleanElections(TopicPartition partition) {
    return local("elect-leaders")
        .filter(it -> it.has("type", "unclean") && it.names(partition))
        .count();
  }

  /// Whether the replicas of a mirror may still be following a truncation by their link.
  ///
  /// @param ledNanos when the next leader began; [Long#MAX_VALUE] if there is none yet
  public boolean mayFollowTruncation(TopicPartition partition, long ledNanos) {
    return model.nanos.getAsLong() < model.faults.propagatedNanos(ledNanos)
        && mayTruncateMirror(partition);
  }

  /// Whether a link may have replaced this copy of the partition, or a part of it: the roles or the
  /// source's log may have changed, or the source may have removed records that the mirror lacks.
  private boolean mayTruncateMirror(TopicPartition partition) {
    int index = model.program.topicNames().indexOf(Topology.sharedName(partition.topic()));
    if (index < 0 || !model.operator.mayMirror(cluster)) {
      return false;
    }
    Options settings = model.program.topics().get(index).settings();
    return Stream.of("retention.ms", "retention.bytes", "delete.retention.ms")
            .anyMatch(settings::has)
        || model.program.topology().clusters().stream().anyMatch(this::wasReplaced)
        || model.operator.any(
            it -> it.names(partition) || (it.step.options().has("link") && !it.is("links/pause")));
  }

  /// Whether the partition may have lost the state of a producer.
  ///
  /// @param lastOffset of its last batch before the rejected one; -1 if unknown
  /// @param startNanos when the producer started
  public boolean mayHaveLostProducer(TopicPartition partition, long lastOffset, long startNanos) {
    return mayHaveRewound(partition, startNanos)
        || trims(partition)
            .anyMatch(it -> it.acceptedNanos > startNanos && trimOffset(it) > lastOffset)
        || model.operator.any(it ->
            it.isAt(cluster)
                && it.configures(partition.topic())
                && it.settingKey().startsWith("retention."));
  }

  /// Whether a command has asked to delete this offset. A leader may have done so without a
  /// response, although its successor has the record.
  public boolean mayBeTrimmed(TopicPartition partition, long offset) {
    return trims(partition).anyMatch(it -> trimOffset(it) > offset);
  }

  /// Whether a valid request of a client of this topic may fail with an error that is not
  /// retriable. A link rejects writes whenever it has no lease or is not the primary.
  public boolean mayRefuse(String topic) {
    return model.program.topology() != Topology.SINGLE
        || wasReplaced(cluster)
        || model.operator.any(it ->
            it.has("type", "unclean")
                || (!it.is(HARMLESS)
                    && (!it.step.options().has("topic") || it.has("topic", topic))));
  }

  /// Whether anything but the members may have changed the offsets or the generation of a group.
  boolean mayHaveChanged(Program.Client group, TopicPartition partition) {
    return mayHaveRewound(partition, 0)
        || wasReplaced(cluster)
        || model.operator.any(it -> it.has("group", group.name()));
  }

  public boolean mayHaveGrown(String topic) {
    return model.operator.all("create-partitions").anyMatch(it -> it.has("topic", topic));
  }

  /// Whether the topic may have grown without waiting for a coordinator. A broker gives up on one
  /// only after a fault, and a command that ended within a second has not.
  boolean mayHaveGrownWithoutCoordinator(String topic) {
    return model.faults.in(cluster).findAny().isPresent()
        && model
            .operator
            .all("create-partitions")
            .filter(it -> it.has("topic", topic))
            .anyMatch(it -> !it.isAt(cluster) || it.respondedNanos - it.sentNanos > Step.SECOND);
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
