package io.millrace.benchmark.queue;

import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import java.time.Duration;
import java.util.SplittableRandom;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.utils.Utils;

/// The workers of an ordered group on the backlog of one partition, whose keys are random.
///
/// @param jobMs how long a worker takes for a record
/// @param poisonPercent of the records always fail, and so stop their key
public record OrderedLoad(int keys, int workers, int jobMs, int poisonPercent) implements Runner {
  private static final int BACKLOG = 200_000;
  private static final int VALUE_BYTES = 100;

  @Override
  public Measurement run(Trial run) {
    Topic topic = run.topic(1);
    SplittableRandom random = new SplittableRandom(1);
    try (var producer = topic.client().producer()) {
      for (int i = 0; i < BACKLOG; i++) {
        byte[] value = new byte[VALUE_BYTES];
        value[0] = (byte) random.nextInt(100);
        var _ =
            producer.send(
                new ProducerRecord<>(
                    topic.name(), Utils.utf8("key-" + random.nextInt(keys)), value));
      }
    }
    LoadException.require(topic.endOffsets()[0] == BACKLOG, "the backlog is incomplete");
    try (var group =
        new OrderedWorkers(
            run,
            topic,
            workers,
            "1h",
            record -> {
              Waits.sleep(Duration.ofMillis(jobMs));
              return record.value()[0] >= poisonPercent;
            })) {
      Waits.until("the first job", () -> group.accepted() > 0);
      // The other members get their assignment with their next heartbeat.
      Waits.sleepSeconds(run.scale().seconds());
      long before = group.accepted();
      Meter meter = run.meter();
      Waits.sleepSeconds(4 * run.scale().seconds());
      long after = group.accepted();
      LoadException.require(after < BACKLOG, "the backlog has run out");
      return Figures.of(Metric.RECORDS_PER_SECOND, Metric.CPU_MICROS_PER_RECORD, Metric.JIT_PERCENT)
          .measure(meter.stop(), after - before, 0)
          .noting("%,d records accepted, each key in order".formatted(after));
    }
  }
}
