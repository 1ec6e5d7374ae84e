package io.millrace.console.records;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.Reach;
import io.millrace.admin.records.read.TopicReader;
import io.millrace.admin.records.sendback.Origin;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.OffsetSpec;

/// Finds out whether the newest records of one topic have the headers of dead letters. It fetches
/// only after the topic has grown. Not thread-safe.
final class DeadLetterProbe {
  private static final int MAX_PARTITIONS = 8;

  /// Transaction markers take offsets too.
  private static final int RECORDS = 10;

  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final Reading reading;
  private final String topic;
  private Map<Integer, Long> probedEnds = Map.of();
  private long nextNanos = System.nanoTime();
  private boolean found;

  DeadLetterProbe(Reading reading, String topic) {
    this.reading = reading;
    this.topic = topic;
  }

  boolean hasDeadLetters() throws InterruptedException {
    if (!found && System.nanoTime() - nextNanos >= 0) {
      try (TopicReader reader = reading.open(topic)) {
        probe(reader);
      } catch (CallFailure | IOException _) {
        // The topic's page reports an unavailable leader, and the next call tries again.
      }
    }
    return found;
  }

  private void probe(TopicReader reader) throws CallFailure, IOException, InterruptedException {
    Map<Integer, Long> ends =
        reader.offsets(reader.layout().leaders().keySet(), OffsetSpec.latest());
    List<TopicReader.Range> ranges =
        ends.entrySet().stream()
            .filter(end -> end.getValue() > probedEnds.getOrDefault(end.getKey(), 0L))
            .limit(MAX_PARTITIONS)
            .map(end ->
                new TopicReader.Range(
                    end.getKey(), Math.max(0, end.getValue() - RECORDS), end.getValue()))
            .toList();
    reader.read(
        ranges,
        Reach.HEADERS,
        record -> {
          found |= Origin.of(record.headers()) != null;
          nextNanos = System.nanoTime() + PAUSE_NANOS;
        });
    probedEnds = ends;
  }
}
