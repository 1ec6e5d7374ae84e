package io.millrace.benchmark.load;

import io.millrace.benchmark.wire.Payload;
import io.millrace.runtime.real.kernel.LibC;
import io.millrace.runtime.real.kernel.TimeSlice;
import io.millrace.toolkit.load.client.LoadShape;
import io.millrace.toolkit.load.client.PrebuiltLoad;
import io.millrace.toolkit.load.client.ProducerMode;
import io.millrace.toolkit.load.client.Tally;
import io.millrace.toolkit.load.wire.BatchFormat;
import io.millrace.toolkit.load.wire.PrebuiltBatch;
import io.millrace.toolkit.load.wire.PrebuiltBatch.Check;
import java.io.IOException;
import java.util.concurrent.FutureTask;
import org.HdrHistogram.Histogram;

/// The generator of `millrace load`, with one prebuilt batch.
public final class BatchClients implements AutoCloseable {
  final PrebuiltLoad generator;
  private final Topic topic;
  private final Payload payload;
  private final int consumers;
  private long acknowledged;

  /// @param delivered counts each batch once per consumer, with end-to-end latencies
  public record Paced(Outcome acknowledged, Outcome delivered) {}

  BatchClients(Topic topic, Payload payload, int producers, int consumers, Check check)
      throws IOException {
    this.topic = topic;
    this.payload = payload;
    this.consumers = consumers;
    int groups = producers == 0 ? 0 : consumers;
    var format = BatchFormat.single((int) payload.valueBytes());
    boolean isReplicated = topic.description().partitions().getFirst().replicas().size() > 1;
    generator =
        new PrebuiltLoad(
            topic.client().with("client.id", topic.name()).settings(),
            topic.description(),
            new LoadShape(producers, consumers, topic.partitions(), format, groups, 0),
            isReplicated ? ProducerMode.PINNED : ProducerMode.ROUND_ROBIN,
            new PrebuiltBatch(payload.batch(), check));
  }

  /// Each consumer reads the whole topic, which must be empty. With replicas, each producer writes
  /// one partition with `acks=all`; without, all partitions with `acks=1`.
  public static BatchClients connect(Topic topic, Payload payload, int producers, int consumers)
      throws IOException {
    Check check = consumers == 0 ? Check.NONE : Check.LATENCY;
    var clients = new BatchClients(topic, payload, producers, consumers, check);
    clients.generator.awaitConnections();
    return clients;
  }

  /// Keeps `depth` requests in flight on each connection.
  public Outcome produce(int depth, Limit limit) {
    long startNanos = System.nanoTime();
    return produced(generator.produce(depth, limit.requests(), limit.time()), startNanos);
  }

  /// @param rate batches per second
  public Paced produceAt(double rate, Limit limit) {
    long startNanos = System.nanoTime();
    // On a new thread, because brokers would inherit the timer slack of this one.
    var pacer =
        new FutureTask<>(() -> {
          TimerSlack.none();
          return generator.produceAt(rate, limit.requestsAt(rate));
        });
    Thread.ofPlatform().daemon().name("pacer").start(pacer);
    Tally tally = Waits.await(pacer, "the load failed");
    Outcome sent = produced(tally, startNanos);
    return new Paced(
        sent, outcome(consumers * sent.requests(), sent.seconds(), tally.latencyMicros()));
  }

  private Outcome produced(Tally tally, long startNanos) {
    acknowledged += tally.acknowledged();
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    return outcome(tally.acknowledged() / payload.records(), seconds, tally.requestMicros());
  }

  private Outcome outcome(long batches, double seconds, Histogram micros) {
    return new Outcome(
        batches, batches * payload.records(), batches * payload.valueBytes(), seconds, micros);
  }

  /// Reads the topic again and again, in responses of 1 MiB.
  public Outcome replay(double maxMegabytesPerSecond, Limit limit) {
    long startNanos = System.nanoTime();
    double rate = maxMegabytesPerSecond * 1e6 / PrebuiltBatch.FETCH_BYTES;
    Tally tally = generator.replay(rate, limit.requests(), limit.time());
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    Histogram micros = tally.requestMicros();
    return new Outcome(micros.getTotalCount(), 0, tally.fetchedBytes(), seconds, micros);
  }

  /// Keeps these clients from delaying the measured ones, as if they had a machine of their own.
  public void lowerPriority() {
    LibC.link();
    generator.execute(() -> TimeSlice.yielding().maybeAsk());
  }

  /// Fails unless each acknowledged record has an offset of its own.
  public Filled written() {
    var filled = new Filled(topic, payload, generator.endOffsets());
    LoadException.require(
        filled.records() == acknowledged,
        "%d acknowledged records have %d offsets".formatted(acknowledged, filled.records()));
    return filled;
  }

  @Override
  public void close() {
    generator.close();
  }
}
