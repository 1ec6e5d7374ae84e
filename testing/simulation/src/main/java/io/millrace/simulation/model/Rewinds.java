package io.millrace.simulation.model;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// The events after which a log may lack a committed record, and use its offset again. A mirror
/// follows those of its source.
record Rewinds(Model model, String cluster) {

  /// Whether such an event names the record, which a client has seen at this offset.
  boolean name(Write.Item item, long offset) {
    var state = new FinalState(model, Map.of());
    return model.excuses.grant(
        Excuse.REUSED_OFFSET,
        item,
        wasUndone(item.write())
            || state.unlistedNanos(item) != Write.NEVER
            || wasReplaced(state, item, offset)
            || (model.operator.mayMirror(cluster) && (state.mayBeSaved(item) || wasLeftOut(item))));
  }

  /// A restored coordinator may also repeat a marker, which ends a later transaction.
  private boolean wasUndone(Write write) {
    return model
        .faults
        .diskRestores(write.cluster)
        .anyMatch(it ->
            write.acknowledgedNanos > it.backupNanos()
                && write.beganNanos
                    < (write.isTransaction()
                        ? model.faults.propagatedNanos(it.restoreNanos())
                        : it.restoreNanos()));
  }

  /// Whether a command has deleted the record's topic, or truncated its log.
  boolean wasReplaced(FinalState state, Write.Item item, long offset) {
    return commands(item.partition()).stream()
        .anyMatch(it -> {
          long keptBelow = model.operator.commonEnd(it);
          return item.write().beganNanos < model.operator.doneNanos(it)
              && (offset >= keptBelow || state.mayLoseMarker(item, keptBelow));
        });
  }

  /// Whether a mirror has stopped mirroring while it may have been copying the record again.
  private boolean wasLeftOut(Write.Item item) {
    return model.operator.any(it ->
        item.write().beganNanos < model.operator.doneNanos(it)
            && (it.warnedOfRecopy(item.partition())
                || (it.is("links/delete") && !it.isAt(item.write().cluster))));
  }

  /// The deletions and creations of the topic, and the unclean elections of the partition.
  List<Attempt> commands(TopicPartition partition) {
    boolean mirrors = model.operator.mayMirror(cluster);
    return model
        .operator
        .all()
        .filter(it -> (mirrors || it.isAt(cluster)) && it.replacesLog() && it.names(partition))
        .toList();
  }

  /// Whether the log may start below the offset of an accepted trim again.
  boolean mayUndo(Attempt trim, TopicPartition partition) {
    OperatorHistory operator = model.operator;
    return model.faults.restores(cluster).anyMatch(it -> it.restoreNanos() > trim.sentNanos)
        || model.faults.restoreUndoes(cluster, trim, partition)
        || commands(partition).stream().anyMatch(it -> operator.doneNanos(it) > trim.sentNanos)
        || (operator.mayMirror(cluster)
            && (!trim.atPrimary
                || operator.any(it ->
                    (it.isSwitch() || it.is("links/create", "links/resume"))
                        && (it.isAt(cluster) ? it.acceptedNanos : it.healedNanos)
                            > trim.sentNanos)));
  }
}
