package io.millrace.cli.topic;

import io.millrace.admin.text.ByteCount;
import io.millrace.management.hot.KeyTraffic;
import io.millrace.management.hot.PartitionTraffic;
import io.millrace.management.hot.TopicTraffic;
import io.millrace.management.hot.advice.Cure;
import io.millrace.management.hot.advice.HotReport;
import io.millrace.toolkit.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// A report on a topic's partitions, for people and for programs.
final class HotText {
  private static final int SHOWN_KEYS = 8;

  private HotText() {}

  static List<String> lines(HotReport report) {
    TopicTraffic traffic = report.traffic();
    List<String> lines = new ArrayList<>();
    List<PartitionTraffic> hot = traffic.hot();
    if (hot.isEmpty()) {
      lines.add(traffic.topic() + ": " + calm(report));
    }
    for (PartitionTraffic partition : hot) {
      lines.add(traffic.topic() + ": " + report.sentence(partition));
    }
    List<String> keys = keyLines(report);
    if (!hot.isEmpty() || !keys.isEmpty()) {
      lines.addAll(keys);
      lines.add("  " + report.accuracy());
    }
    for (Cure cure : report.cures()) {
      lines.add(
          String.format(
              Locale.ROOT,
              "  %s: the fullest partition takes %.1f %%; %s",
              cure.what(),
              100 * cure.fullest(),
              cure.cost()));
      if (!cure.command().isEmpty()) {
        lines.add("    " + cure.command());
      }
    }
    missing(traffic, lines);
    return lines;
  }

  /// The busiest keys of the whole topic.
  private static List<String> keyLines(HotReport report) {
    record Row(double share, PartitionTraffic partition, KeyTraffic key) {}
    return report.traffic().known().stream()
        .flatMap(partition ->
            partition.keys().stream()
                .map(key -> new Row(report.ofTopic(partition, key), partition, key)))
        .sorted(Comparator.comparingDouble(Row::share).reversed())
        .limit(SHOWN_KEYS)
        .map(row ->
            String.format(
                Locale.ROOT,
                "  %5.1f %% ± %.1f  partition %d  %s",
                100 * row.share(),
                100 * report.errorOfTopic(row.partition()),
                row.partition().partition(),
                row.key().key().text()))
        .toList();
  }

  private static String calm(HotReport report) {
    TopicTraffic traffic = report.traffic();
    if (report.idleNotice() instanceof String idle) {
      return idle;
    }
    if (!traffic.isEnough()) {
      return "too little traffic to analyze: "
          + ByteCount.text(traffic.bytesIn())
          + " came into "
          + traffic.partitions()
          + (traffic.partitions() == 1 ? " partition" : " partitions")
          + " in the last minutes";
    }
    PartitionTraffic fullest = fullest(traffic);
    return "no partition is hot: partition "
        + fullest.partition()
        + " takes the most, "
        + HotReport.percent(report.share(fullest))
        + " where "
        + HotReport.percent(report.even())
        + " would be even";
  }

  private static PartitionTraffic fullest(TopicTraffic traffic) {
    return traffic.known().stream()
        .max(Comparator.comparingLong(PartitionTraffic::bytesIn))
        .orElseThrow();
  }

  private static void missing(TopicTraffic traffic, List<String> lines) {
    int silent = traffic.partitions() - traffic.known().size();
    if (silent > 0) {
      lines.add(
          "  "
              + silent
              + (silent == 1 ? " partition is" : " partitions are")
              + " skipped: no leader, or no response from it");
    }
  }

  static Map<String, Object> json(HotReport report) {
    TopicTraffic traffic = report.traffic();
    Map<String, Object> line = Json.object("topic", traffic.topic());
    String sentence = report.sentence();
    if (sentence != null) {
      line.put("sentence", sentence);
    }
    line.put("hot", traffic.hot().stream().map(PartitionTraffic::partition).toList());
    line.put("even", report.even());
    line.put("bytes_in", traffic.bytesIn());
    line.put(
        "partitions",
        traffic.known().stream().map(partition -> partition(report, partition)).toList());
    line.put("cures", report.cures().stream().map(HotText::cure).toList());
    return line;
  }

  private static Map<String, Object> partition(HotReport report, PartitionTraffic partition) {
    List<Map<String, Object>> keys = new ArrayList<>();
    for (KeyTraffic key : partition.keys()) {
      keys.add(
          Json.object(
              "key",
              key.key().text(),
              "of_topic",
              report.ofTopic(partition, key),
              "of_partition",
              partition.share(key),
              "of_topic_error",
              report.errorOfTopic(partition),
              "of_partition_error",
              partition.shareError()));
    }
    return Json.object(
        "partition",
        partition.partition(),
        "share",
        report.share(partition),
        "bytes_in",
        partition.bytesIn(),
        "bytes",
        partition.size(),
        "keys_sampled",
        partition.sampled() > 0,
        "keys",
        keys);
  }

  private static Map<String, Object> cure(Cure cure) {
    Map<String, Object> line =
        Json.object("what", cure.what(), "fullest", cure.fullest(), "cost", cure.cost());
    if (!cure.command().isEmpty()) {
      line.put("command", cure.command());
    }
    return line;
  }
}
