package io.millrace.benchmark.row;

import io.millrace.benchmark.load.ClosedLoop;
import io.millrace.benchmark.load.FetchTraffic;
import io.millrace.benchmark.load.Ledger;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.wire.Payload;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/// A topic filled with records of 1 KiB, and what was acknowledged of them.
public record Filled(Topic topic, Ledger acknowledged, Payload payload) {
  private static final int CONNECTIONS = 6;
  private static final int DEPTH = 3;

  /// Fails where the broker takes longer for it than any disk should.
  public static Filled with(Trial trial, String name, int partitions, long bytes)
      throws IOException {
    return with(trial, Topic.create(trial, name, partitions), bytes);
  }

  /// The same for a topic that is there, and empty.
  public static Filled with(Trial trial, Topic topic, long bytes) throws IOException {
    Payload payload = Payload.randomBatch(1024);
    return with(trial, topic, payload, bytes / payload.valueBytes(), CONNECTIONS);
  }

  private static Filled with(
      Trial trial, Topic topic, Payload payload, long batches, int connections) throws IOException {
    Ledger acknowledged = new Ledger(topic.partitions());
    try (ClosedLoop loop =
        ProduceRow.loop(trial.entrance(), topic, acknowledged, payload, connections, DEPTH)) {

      Outcome outcome = loop.run(new Limit(batches, Duration.ofMinutes(5)));
      if (outcome.requests() < batches) {
        throw new LoadException(
            "%d of %d batches written in five minutes".formatted(outcome.requests(), batches));
      }
    }
    return new Filled(topic, acknowledged, payload);
  }

  /// Writes a record of 100 B to each partition instead.
  public static Filled withOneEach(Trial trial, Topic topic) throws IOException {
    return with(trial, topic, Payload.random(100, 1), topic.partitions(), 1);
  }

  /// One for each partition, which reads it round and round.
  public List<FetchTraffic> readers(Ledger read) {
    return IntStream.range(0, topic.partitions())
        .mapToObj(i ->
            new FetchTraffic(
                topic.id(), new int[] {i}, acknowledged, read, FetchTraffic.Manner.ENDLESS))
        .toList();
  }
}
