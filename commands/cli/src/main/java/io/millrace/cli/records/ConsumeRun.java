package io.millrace.cli.records;

import io.millrace.cli.client.ClientWarnings;
import io.millrace.cli.records.OffsetRange.Mark;
import io.millrace.cli.records.text.RecordPrinter;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/// One call of `consume`: polls and prints until an option ends it.
final class ConsumeRun {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
  private static final long PROBE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Console console;
  private final Consumer<byte[], byte[]> consumer;
  private final ClientWarnings warnings;
  private final Extent extent;
  private final Subscription subscription;
  private final Reach reach;
  private final Deadline deadline = Deadline.current();
  private @Nullable GroupCommits commits;
  private long probedNs = System.nanoTime();
  private volatile long read;

  ConsumeRun(
      Console console,
      Consumer<byte[], byte[]> consumer,
      ClientWarnings warnings,
      Extent extent,
      Subscription subscription) {
    this.console = console;
    this.consumer = consumer;
    this.warnings = warnings;
    this.extent = extent;
    this.subscription = subscription;
    this.reach = new Reach(consumer, extent.end());
  }

  /// Reads the topics as a member of the consumer's group.
  ///
  /// @param joinAllowance how much longer than the deadline the first rebalance may take
  void subscribe(GroupCommits listener, Duration joinAllowance) {
    commits = listener;
    List<String> topics = subscription.resolve(consumer);
    listener.setInitialTopics(topics);
    // Before the allowance, which an unresponsive cluster does not get.
    List<TopicPartition> partitions =
        topics.stream()
            .flatMap(topic -> consumer.partitionsFor(topic).stream())
            .map(info -> new TopicPartition(info.topic(), info.partition()))
            .toList();
    reportMissing(topics, partitions);
    if (extent.fromBeginning) {
      listener.commitBeginnings(partitions);
    }
    listener.noteDeleted(partitions);
    deadline.extend(joinAllowance);
    consumer.subscribe(topics, listener);
  }

  /// A group also reads topics that are created later. Without any, it would never reach an end.
  private void reportMissing(List<String> topics, List<TopicPartition> partitions) {
    List<String> missing = new ArrayList<>(topics);
    partitions.forEach(it -> missing.remove(it.topic()));
    missing.replaceAll(topic -> "topic " + topic + " does not exist");
    if (extent.exitAtEnd && partitions.isEmpty()) {
      throw CommandFailure.failed(
          String.join("; ", missing), "list the topics: millrace topic list");
    }
    missing.forEach(it -> console.note(it + " yet"));
  }

  /// Reads the topics alone, without a group.
  void assign() {
    List<TopicPartition> partitions;
    Map<TopicPartition, Long> offsets;
    try (var _ = StallNotes.of(console::note, warnings, () -> true, () -> 0, true)) {
      partitions = Partitions.of(consumer, subscription.resolve(consumer), extent.partitions);
      offsets = Reach.offsets(consumer, extent.from(), partitions);
    }
    consumer.assign(partitions);
    if (extent.from() instanceof Mark.Exact(long wanted)) {
      tellOutside(wanted, offsets);
    }
    offsets.forEach(consumer::seek);
  }

  private void tellOutside(long wanted, Map<TopicPartition, Long> offsets) {
    List<String> outside = new ArrayList<>();
    offsets.forEach((each, offset) -> outside.add(offset == wanted ? "" : each + " at " + offset));
    outside.removeIf(String::isEmpty);
    if (!outside.isEmpty()) {
      console.note("offset " + wanted + " is out of range; starting " + String.join(", ", outside));
    }
  }

  /// Prints records until the end that the options name.
  ///
  /// @return how many were printed
  long print(RecordPrinter printer, Selection selection, ConsumeOutput out) throws IOException {
    long limit = extent.maxMessages == null ? Long.MAX_VALUE : extent.maxMessages;
    var printing = new Printing(printer, selection, reach, limit);
    long lastNs = System.nanoTime();
    try (var _ = StallNotes.of(console::note, warnings, () -> true, () -> read, false)) {
      while (true) {
        followPattern();
        var records = poll();
        reach.update();
        int count = printing.print(records);
        read += count;
        out.flush();
        if (out.isBroken(0)) {
          return printing.printed(); // nobody reads any more
        }
        boolean advanced =
            records.nextOffsets().entrySet().stream()
                .anyMatch(next -> reach.includes(next.getKey(), next.getValue().offset()));
        if (count > 0 || advanced) {
          deadline.renew();
          probedNs = System.nanoTime();
        }
        if (commits != null) {
          commits.onWritten(printing.offsets(), records.count());
        }
        boolean joining = commits != null && !commits.hasJoined();
        lastNs = count > 0 || advanced || joining ? System.nanoTime() : lastNs;
        double idle = (System.nanoTime() - lastNs) / (double) TimeUnit.SECONDS.toNanos(1);
        boolean tired = extent.idleSeconds != null && idle > extent.idleSeconds;
        if (printing.isFull() || reach.isReached() || tired && hasNothingLeft()) {
          return printing.printed();
        }
        if (!joining && !tired) {
          allowIdling();
        }
      }
    }
  }

  /// The ends at which reading has stopped, unless the user has named their offset.
  Map<TopicPartition, Long> stoppedAtEnd() {
    return reach.isReached() ? reach.unnamedEnds() : Map.of();
  }

  /// New partitions have no position, so `auto.offset.reset` starts them at their beginning.
  private void followPattern() {
    if (extent.exitAtEnd || !subscription.refresh(consumer)) {
      return;
    }
    if (commits == null) {
      consumer.assign(subscription.matches());
    } else {
      consumer.subscribe(subscription.topics(), commits);
    }
  }

  private ConsumerRecords<byte[], byte[]> poll() {
    try {
      return consumer.poll(POLL);
    } catch (KafkaException e) {
      throw UnreadableBatches.explain(
          e, consumer, "continue after it with --offset, or with millrace group reset-offsets");
    }
  }

  /// Waiting for records that do not exist yet is no time-out, as long as the leaders confirm it. A
  /// command without an end outlasts any outage.
  private void allowIdling() {
    boolean unlimited = extent.end() == null && extent.maxMessages == null;
    if (unlimited && extent.idleSeconds == null) {
      deadline.lift();
    } else if (unlimited) {
      deadline.renew();
    } else if (System.nanoTime() - probedNs > PROBE_INTERVAL_NS) {
      if (isCaughtUp()) {
        deadline.renew();
      }
      probedNs = System.nanoTime();
    }
  }

  /// A slow fetch or an outage is not idleness. The deadline limits the wait for this confirmation.
  private boolean hasNothingLeft() {
    return consumer.assignment().isEmpty() || isCaughtUp();
  }

  private boolean isCaughtUp() {
    try {
      if (consumer.assignment().isEmpty()) {
        consumer.listTopics(PROBE_TIMEOUT);
        return extent.end() == null; // Without partitions, an end is never reached.
      }
      // A deleted match has nothing left to read, but a requested end may have become unreachable.
      List<TopicPartition> partitions =
          consumer.assignment().stream()
              .filter(it -> extent.end() != null || !subscription.isMissing(it.topic()))
              .toList();
      return consumer.endOffsets(partitions, PROBE_TIMEOUT).entrySet().stream()
          .allMatch(end -> consumer.position(end.getKey(), PROBE_TIMEOUT) >= end.getValue());
    } catch (TimeoutException _) {
      return false;
    }
  }
}
