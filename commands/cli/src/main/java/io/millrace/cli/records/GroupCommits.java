package io.millrace.cli.records;

import io.millrace.admin.text.Counts;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;

/// Commits the offsets of `consume --group` so that the next run skips no record, however this one
/// ends.
///
/// 1. A partition without a committed offset gets its start position committed on assignment.
///    Otherwise the next run would start at the end of each partition that this one did not reach.
/// 2. An offset is committed only after the records before it were written. A pipe's reader must
///    also have read them and kept the pipe open for [#READER_EXIT_MS].
final class GroupCommits implements ConsumerRebalanceListener {

  /// A reader that has had enough, such as `head`, exits within this time.
  private static final int READER_EXIT_MS = 250;

  /// Limits the last wait for a reader, which may itself be waiting for this process to exit.
  private static final int MAX_DRAIN_WAITS = 8;

  /// A commit waits for a sync, so those of a backlog cover this many records.
  private static final int BACKLOG_RECORDS = 20_000;

  /// Offsets that are safe once the output has been read up to `bytes`.
  private record Checkpoint(Map<TopicPartition, OffsetAndMetadata> offsets, long bytes) {}

  private final Console console;
  private final Consumer<?, ?> consumer;
  private final ConsumeOutput out;
  private final boolean startsAtEnd;
  private final Map<TopicPartition, OffsetAndMetadata> uncommitted = new HashMap<>();
  private @Nullable Checkpoint checkpoint;
  private Set<String> initialTopics = Set.of();
  private int deferredRecords;
  private long readAtNs;
  private boolean checkpointRead;
  private volatile boolean joined;

  /// @param startsAtEnd for partitions without a committed offset; else `auto.offset.reset` applies
  GroupCommits(Console console, Consumer<?, ?> consumer, ConsumeOutput out, boolean startsAtEnd) {
    this.console = console;
    this.consumer = consumer;
    this.out = out;
    this.startsAtEnd = startsAtEnd;
  }

  /// Only these may start at their end. All records of a later topic are new.
  void setInitialTopics(List<String> topics) {
    initialTopics = Set.copyOf(topics);
  }

  /// Whether the group has given this member an assignment, which may be empty.
  boolean hasJoined() {
    return joined;
  }

  /// Commits the oldest offsets of partitions without one before joining, which takes seconds in
  /// which the command may be ended. Only a group without members accepts that.
  void commitBeginnings(List<TopicPartition> partitions) {
    try {
      despiteSignal(() -> {
        Map<TopicPartition, OffsetAndMetadata> starts = new HashMap<>();
        consumer
            .beginningOffsets(withoutCommit(partitions))
            .forEach((each, offset) -> starts.put(each, new OffsetAndMetadata(offset)));
        commit(starts);
      });
    } catch (CommitFailedException | UnknownMemberIdException | FencedInstanceIdException _) {
      // The group has members; the start positions are committed on assignment.
    }
  }

  private List<TopicPartition> withoutCommit(Collection<TopicPartition> partitions) {
    Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(Set.copyOf(partitions));
    return partitions.stream().filter(each -> committed.get(each) == null).toList();
  }

  @Override
  public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
    Deadline.current().renew();
    joined = true;
    despiteSignal(() -> commitStartPositions(partitions));
  }

  private void commitStartPositions(Collection<TopicPartition> partitions) {
    List<TopicPartition> fresh = withoutCommit(partitions);
    if (startsAtEnd) {
      fresh.stream()
          .filter(it -> initialTopics.contains(it.topic()))
          .collect(Collectors.groupingBy(TopicPartition::topic))
          .forEach(this::seekToEndUnlessAdded);
    }
    Map<TopicPartition, OffsetAndMetadata> starts = new HashMap<>();
    fresh.forEach(each -> starts.put(each, new OffsetAndMetadata(consumer.position(each))));
    uncommitted.putAll(starts);
    commit(starts);
  }

  /// A partition above all committed ones was added later, so the group must read all of it.
  private void seekToEndUnlessAdded(String topic, List<TopicPartition> fresh) {
    List<TopicPartition> committed = new ArrayList<>();
    consumer
        .partitionsFor(topic)
        .forEach(it -> committed.add(new TopicPartition(topic, it.partition())));
    committed.removeAll(Set.copyOf(withoutCommit(committed)));
    int last =
        committed.stream().mapToInt(TopicPartition::partition).max().orElse(Integer.MAX_VALUE);
    fresh.stream()
        .filter(it -> it.partition() < last)
        .forEach(it -> consumer.seekToEnd(List.of(it)));
  }

  /// Reports the records that were deleted before the group read them.
  void noteDeleted(List<TopicPartition> partitions) {
    Map<TopicPartition, Long> starts;
    try {
      starts = consumer.beginningOffsets(partitions, Duration.ofSeconds(1));
    } catch (TimeoutException _) {
      // An offline partition must not hold up the others.
      return;
    }
    consumer
        .committed(Set.copyOf(partitions))
        .forEach((partition, committed) -> {
          long deleted =
              committed == null ? 0 : starts.getOrDefault(partition, 0L) - committed.offset();
          if (deleted > 0) {
            console.note(partition + ": " + Counts.of(deleted, "unread offset") + " deleted");
          }
        });
  }

  @Override
  public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
    finish();
    onPartitionsLost(partitions);
  }

  @Override
  public void onPartitionsLost(Collection<TopicPartition> partitions) {
    partitions.forEach(uncommitted::remove);
    checkpoint = null;
  }

  /// Commits what is safe by now. Called after each poll, once its records have been flushed.
  ///
  /// @param polled the number of records in that poll; after a full one, more are waiting
  void onWritten(Map<TopicPartition, OffsetAndMetadata> offsets, int polled) {
    uncommitted.putAll(offsets);
    if (!out.isPipe()) {
      deferredRecords += polled;
      if (polled < ConsumerConfig.DEFAULT_MAX_POLL_RECORDS || deferredRecords >= BACKLOG_RECORDS) {
        finish();
      }
      return;
    }
    if (checkpoint == null) {
      checkpoint = new Checkpoint(Map.copyOf(uncommitted), out.writtenBytes());
      checkpointRead = false;
    }
    if (!checkpointRead) {
      checkpointRead = out.readBytes() >= checkpoint.bytes;
      readAtNs = System.nanoTime();
    } else if (System.nanoTime() - readAtNs > READER_EXIT_MS * 1_000_000L && !out.isBroken(0)) {
      commit(checkpoint.offsets);
      checkpoint = null;
    }
  }

  /// Commits everything that was written, unless the reader has gone.
  void finish() {
    deferredRecords = 0;
    checkpoint = null;
    if (!uncommitted.isEmpty() && readerStays()) {
      despiteSignal(() -> commit(Map.copyOf(uncommitted)));
    }
  }

  private boolean readerStays() {
    try (var _ = Deadline.current().pause()) {
      boolean drained = false;
      for (int i = 0; i < MAX_DRAIN_WAITS && !drained; i++) {
        drained = out.readBytes() >= out.writtenBytes();
        if (out.isBroken(READER_EXIT_MS)) {
          return false;
        }
      }
      return true;
    }
  }

  private void commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
    try {
      if (!offsets.isEmpty()) {
        consumer.commitSync(offsets);
        offsets.forEach(uncommitted::remove);
      }
    } catch (RebalanceInProgressException _) {
      // They stay uncommitted, and the next commit includes them.
    }
  }

  /// Completes a step that a signal interrupts, and leaves the signal for the next poll.
  private void despiteSignal(Runnable step) {
    try {
      step.run();
    } catch (WakeupException _) {
      step.run();
      consumer.wakeup();
    }
  }
}
