package io.millrace.cli.records;

import io.millrace.cli.records.text.InputRecord;
import io.millrace.cli.records.text.RecordReader;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.input.DoubtfulInput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One call of `produce`: first the whole input is looked at, then it is sent.
final class ProduceRun {
  private final Console console;
  private final InputOptions options;
  private final Delivery delivery;
  private final Destinations destinations;
  private final ExpiredRecords expired;
  private final @Nullable Integer partition;
  private volatile boolean asking;
  private boolean looksDumped;

  /// @param partition for all records; null to go by each
  ProduceRun(
      Console console,
      InputOptions options,
      Delivery delivery,
      Destinations destinations,
      ExpiredRecords expired,
      @Nullable Integer partition) {
    this.console = console;
    this.options = options;
    this.delivery = delivery;
    this.destinations = destinations;
    this.expired = expired;
    this.partition = partition;
  }

  /// Whether the cluster has yet to answer something.
  boolean isWaiting() {
    return asking || delivery.isWaiting();
  }

  /// Refuses topics, partitions and records that cannot be written, before anything is.
  ///
  /// @param maxBytes what the client sends at most for one record
  void check(Input input, long maxBytes) throws IOException {
    String topic = delivery.topic();
    if (topic != null) {
      partitions(topic);
      if (partition != null) {
        destinations.requirePartition(topic, partition);
      }
    }
    if (console.typed() && options.file == null) {
      console.note("Type records, one a line; Ctrl-D ends.");
      return;
    }
    InputCheck.require(options.name(), input, options, record -> requireSendable(record, maxBytes));
    expired.requireConsent("Nothing was written.");
    if (looksDumped) {
      console.note("These lines look like `consume --json`; -i dump writes the records in them.");
    }
  }

  private int partitions(String topic) {
    asking = true;
    try {
      return destinations.partitions(topic);
    } finally {
      asking = false;
    }
  }

  private void requireSendable(InputRecord record, long maxBytes) {
    looksDumped |= record.line() == 1 && options.isPlain() && isDump(record.value());
    String topic = delivery.topic(record);
    int count = partitions(topic);
    hasExpired(record);
    Integer wanted = record.partition();
    if (partition == null && wanted != null && (wanted < 0 || wanted >= count)) {
      throw DoubtfulInput.at(
          record.line(),
          Destinations.missing(topic, wanted, count),
          "millrace topic alter adds partitions; --partition N writes all records to one");
    }
    if (record.size() > maxBytes) {
      throw DoubtfulInput.at(
          record.line(),
          String.format(Locale.ROOT, "%,d bytes, but the limit is %,d", record.size(), maxBytes),
          "raise the limit with -X max.request.size=BYTES; max.message.bytes of the topic"
              + " must allow it");
    }
  }

  /// Also notes it for [ExpiredRecords#requireConsent].
  private boolean hasExpired(InputRecord record) {
    if (!(record.timestamp() instanceof Long timestampMs)) {
      return false;
    }
    String topic = delivery.topic(record);
    partitions(topic); // Creates it.
    return expired.add(topic, timestampMs);
  }

  private static boolean isDump(byte @Nullable [] value) {
    String start = value == null ? "" : new String(value, StandardCharsets.UTF_8);
    return start.startsWith("{\"topic\":\"") && start.contains(",\"offset\":");
  }

  /// Sends all records of the input.
  ///
  /// @throws CommandFailure if a line is doubtful that came too late for [#check]
  void send(Input input, Consumer<String> notes) throws IOException {
    if (input instanceof StreamInput stream) {
      stream.whileWaiting(delivery::requireSound);
    }
    try {
      RecordReader reader = options.read(input.all(), note -> notes.accept("millrace: " + note));
      while (sendNext(reader)) {
        delivery.requireSound();
      }
    } catch (DoubtfulInput doubt) {
      throw CommandFailure.failed(
          "line " + doubt.line() + ": " + doubt.message() + "; the records before it were written",
          doubt.remedy());
    }
  }

  private boolean sendNext(RecordReader reader) throws IOException {
    try {
      InputRecord record = reader.next();
      if (record != null) {
        if (hasExpired(record)) {
          expired.requireConsent("The records before line " + record.line() + " were written.");
        }
        delivery.send(record);
      }
      return record != null;
    } catch (DoubtfulInput doubt) {
      if (!console.typed() || doubt.isLast()) {
        throw doubt;
      }
      console.note("millrace: not sent: line " + doubt.line() + ": " + doubt.message());
      return true;
    }
  }
}
