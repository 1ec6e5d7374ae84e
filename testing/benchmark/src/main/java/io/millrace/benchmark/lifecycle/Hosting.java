package io.millrace.benchmark.lifecycle;

import io.millrace.benchmark.load.Filled;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import org.apache.kafka.clients.admin.NewTopic;

/// The costs of a node and of its partitions when no client uses them.
public final class Hosting {
  private static final int PARTITIONS_PER_TOPIC = 10;
  private static final int CREATIONS = 200;

  private Hosting() {}

  public static Measurement idle(Trial run) throws IOException {
    run.node().stop();
    run.node().start();
    return Figures.IDLE
        .and(Metric.SWITCHES_PER_SECOND)
        .measure(run.idleUsage())
        .noting("watched for %.0f s".formatted(run.scale().idleSeconds()));
  }

  public static Measurement largeTopic(Trial run) throws IOException {
    run.admin().awaitNodes(1);
    Meter meter = run.meter();
    Topic topic =
        run.admin().create(new NewTopic(run.newName(), run.scale().partitions(), (short) 1));
    double ledSeconds = meter.seconds();
    run.onClose(topic::delete);
    topic.endOffsets();
    return Figures.DURATION
        .measure(meter.stop())
        .with(Metric.METADATA_SECONDS, ledSeconds)
        .noting(Filled.withOneEach(topic).readBack());
  }

  /// The costs that should not grow with the number of idle partitions.
  public static Runner of(int partitions) {
    return run -> {
      for (int i = 0; i < partitions; i += PARTITIONS_PER_TOPIC) {
        run.topic(PARTITIONS_PER_TOPIC);
      }
      run.idleUsage(); // New logs are flushed and closed during the first period.
      Measurement idle = Figures.of(Metric.CPU_PERCENT).measure(run.idleUsage());
      Meter meter = run.meter();
      for (int i = 0; i < CREATIONS; i++) {
        run.topic(1);
      }
      Usage creation = meter.stop();
      return idle.with(Metric.CPU_MICROS_PER_REQUEST, 1e6 * creation.brokerCpuSeconds() / CREATIONS)
          .withForeign(Math.max(idle.foreign(), creation.foreign()))
          .noting("every partition served");
    };
  }
}
