package io.millrace.cli.records;

import io.millrace.cli.client.ClientWarnings;
import io.millrace.cli.records.text.InputRecord;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.input.DoubtfulInput;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Sends records and counts what became of them. Written by one thread; the counts of
/// acknowledgements may be read by any.
final class Delivery {
  private final Producer<byte[], byte[]> producer;
  private final ClientWarnings warnings;
  private final @Nullable String topic;
  private final @Nullable Integer partition;
  private final Map<String, String> headers;

  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicReference<@Nullable CommandFailure> failure = new AtomicReference<>();
  private final TreeSet<String> topics = new TreeSet<>();
  private volatile long sent;
  private long bytes;
  private long withoutKey;

  /// @param topic for all records; null to go by each
  /// @param partition for all records; null to go by each
  /// @param headers of every record, after its own
  Delivery(
      Producer<byte[], byte[]> producer,
      ClientWarnings warnings,
      @Nullable String topic,
      @Nullable Integer partition,
      Map<String, String> headers) {
    this.producer = producer;
    this.warnings = warnings;
    this.topic = topic;
    this.partition = partition;
    this.headers = headers;
  }

  /// Where all records go; null where each says it.
  @Nullable String topic() {
    return topic;
  }

  /// Where a record goes.
  ///
  /// @throws DoubtfulInput if neither the command nor the record says it
  String topic(InputRecord record) {
    String chosen = topic == null ? record.topic() : topic;
    if (chosen == null) {
      throw DoubtfulInput.at(record.line(), "the record names no topic", "give one: TOPIC");
    }
    return chosen;
  }

  /// Sends a record; the client waits while it has too many.
  void send(InputRecord record) {
    String to = topic(record);
    var out =
        new ProducerRecord<>(
            to,
            partition == null ? record.partition() : partition,
            record.timestamp(),
            record.key(),
            record.value());
    record.headers().forEach(header -> out.headers().add(header.name(), header.value()));
    headers.forEach(
        (name, value) -> out.headers().add(name, value.getBytes(StandardCharsets.UTF_8)));
    topics.add(to);
    bytes += record.inputBytes();
    withoutKey += record.key() == null ? 1 : 0;
    sent++;
    // The callback must not retain the record: each collection would copy all that are in flight.
    long line = record.line();
    producer.send(
        out,
        (_, thrown) -> {
          if (thrown == null) {
            acknowledged.incrementAndGet();
          } else if (failure.get() == null) {
            CommandFailure why = warnings.failure("topic " + to, thrown);
            String message = "line " + line + " was not written: " + why.message();
            failure.compareAndSet(
                null, new CommandFailure(why.exitCode(), message, why.remedy(), thrown));
          }
        });
  }

  /// @throws CommandFailure if a record was refused
  void requireSound() {
    CommandFailure failed = failure.get();
    if (failed != null) {
      throw failed;
    }
  }

  boolean hasFailed() {
    return failure.get() != null;
  }

  /// The failure to report when the command's deadline expires.
  CommandFailure timedOut() {
    CommandFailure why = warnings.failure("records", new TimeoutException());
    String message = (sent - acknowledged()) + " records were not acknowledged: " + why.message();
    return Objects.requireNonNullElse(
        failure.get(), new CommandFailure(why.exitCode(), message, why.remedy(), why.getCause()));
  }

  /// How many records the cluster has.
  long acknowledged() {
    return acknowledged.get();
  }

  /// Whether records were sent of which nothing is known yet.
  boolean isWaiting() {
    return sent > acknowledged.get() && failure.get() == null;
  }

  /// How long the input of all sent records was.
  long bytes() {
    return bytes;
  }

  /// How many of them had no key.
  long withoutKey() {
    return withoutKey;
  }

  /// Where they went, by comma.
  String topics() {
    return topic == null ? String.join(",", topics) : topic;
  }
}
