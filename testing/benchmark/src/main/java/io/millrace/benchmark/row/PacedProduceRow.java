package io.millrace.benchmark.row;

import io.millrace.benchmark.load.Ledger;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Outcome;
import io.millrace.benchmark.load.PacedLoad;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.wire.Payload;
import java.io.IOException;
import java.util.List;

/// The batches of `produce-1k` at a rate that both brokers sustain. In a closed loop the faster
/// broker carries more load, so its latency does not compare.
public final class PacedProduceRow implements LoadRow {
  private static final Payload PAYLOAD = Payload.randomBatch(1024);
  private static final int CONNECTIONS = 6;
  public static final int MEGABYTES_PER_SECOND = 150;

  @Override
  public Load open(Trial trial) throws IOException {
    Topic topic = Topic.create(trial, trial.row(), ProduceRow.PARTITIONS);
    var acknowledged = new Ledger(ProduceRow.PARTITIONS);
    var producers =
        new PacedLoad(topic.address(), topic.id(), PAYLOAD, CONNECTIONS, acknowledged, List.of());
    return new Load() {
      @Override
      public Limit limit() {
        return Limit.seconds(trial.scale().seconds());
      }

      @Override
      public Outcome run(Limit part) {
        double batchesPerSecond = MEGABYTES_PER_SECOND * 1e6 / PAYLOAD.valueBytes();
        return producers.run(batchesPerSecond, part.time().toNanos() / 1e9).acknowledged();
      }

      @Override
      public Measurement finish(Outcome outcome, Usage usage) throws IOException {
        String checked = ReadBack.check(topic, acknowledged);
        topic.delete();
        return new Measurement(
            ProduceRow.values(PAYLOAD, outcome, usage), usage.foreign(), checked);
      }

      @Override
      public void close() {
        producers.close();
      }
    };
  }
}
