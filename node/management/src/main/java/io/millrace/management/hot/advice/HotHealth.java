package io.millrace.management.hot.advice;

import io.millrace.admin.health.Problem;
import io.millrace.admin.health.ProblemKind;
import io.millrace.admin.text.ShellCommand;
import io.millrace.management.hot.PartitionTraffic;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.apache.kafka.common.TopicPartition;

/// Partitions that get so much more than their share that their broker feels it.
public final class HotHealth {
  /// Some 100 kB a second. Below that a hot partition costs nobody anything.
  private static final long NOTABLE_BYTES = 50_000_000;

  private HotHealth() {}

  public static List<Problem> problems(List<HotReport> reports) {
    return problems(
        reports,
        (report, partition) -> {
          String sentence = report.sentence(partition);
          return sentence.substring(0, sentence.length() - 1);
        });
  }

  /// For users who may not read the topics: keys are data.
  public static List<Problem> problemsWithoutKeys(List<HotReport> reports) {
    return problems(
        reports,
        (report, partition) ->
            "partition %d of %s %s"
                .formatted(
                    partition.partition(), report.traffic().topic(), report.excess(partition)));
  }

  private static List<Problem> problems(
      List<HotReport> reports, BiFunction<HotReport, PartitionTraffic, String> text) {
    List<Problem> problems = new ArrayList<>();
    for (HotReport report : reports) {
      String topic = report.traffic().topic();
      for (PartitionTraffic partition : report.traffic().hot()) {
        if (partition.bytesIn() >= NOTABLE_BYTES) {
          problems.add(
              Problem.of(
                      ProblemKind.HOT_PARTITION,
                      text.apply(report, partition),
                      "for remedies: " + new ShellCommand("topic hot", topic))
                  .on(List.of(new TopicPartition(topic, partition.partition()))));
        }
      }
    }
    return problems;
  }
}
