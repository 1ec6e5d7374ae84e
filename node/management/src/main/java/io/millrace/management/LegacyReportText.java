package io.millrace.management;

import io.millrace.admin.report.AuditTail;
import io.millrace.admin.report.CoordinatedGroup;
import io.millrace.admin.report.CorruptRange;
import io.millrace.admin.report.LedPartition;
import io.millrace.admin.report.ReaderPlace;
import io.millrace.admin.report.TieredPartition;
import io.millrace.admin.report.TrafficReport;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// The encoding of `/report/KIND`: one line of positional words per row.
final class LegacyReportText {

  private LegacyReportText() {}

  static String traffic(TrafficReport report) {
    List<String> lines = new ArrayList<>();
    lines.add(words(report.startedMs(), report.samples().size()));
    report.samples().forEach(it -> lines.add(words(it.uptimeMs(), counts(it.counts()))));
    report
        .topics()
        .forEach(it -> lines.add(words(it.name(), counts(it.counts()), it.led(), it.ledBytes())));
    return String.join("\n", lines);
  }

  static String partitions(List<LedPartition> rows) {
    return lines(
        rows, it -> words(partition(it.id()), it.start(), it.end(), it.bytes(), it.bytesIn()));
  }

  static String readers(List<ReaderPlace> rows) {
    return lines(
        rows,
        it -> words(partition(it.partition()), it.offset(), it.idleNanos(), it.withheldNanos()));
  }

  static String groups(List<CoordinatedGroup> groups) {
    StringBuilder text = new StringBuilder();
    for (CoordinatedGroup group : groups) {
      text.append(words(escape(group.id()), group.type(), group.state(), group.committed().size()));
      group
          .committed()
          .forEach((id, offset) -> text.append(' ').append(words(partition(id), offset)));
      text.append('\n');
    }
    return text.toString();
  }

  static String tiered(List<TieredPartition> rows) {
    return lines(rows, it -> words(partition(it.id()), it.remoteBytes(), escape(it.failure())));
  }

  static String corrupt(List<CorruptRange> rows) {
    return lines(
        rows, it -> words(partition(it.partition()), it.firstOffset(), it.lastOffset(), it.lost()));
  }

  static String changes(AuditTail tail) {
    return tail.position()
        + tail.changes().stream().map(line -> "\n" + line).collect(Collectors.joining());
  }

  private static String counts(TrafficReport.Counts counts) {
    return words(counts.records(), counts.in(), counts.out());
  }

  private static String partition(TopicPartition id) {
    return words(id.topic(), id.partition());
  }

  private static String escape(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  private static String words(Object... words) {
    return Stream.of(words).map(String::valueOf).collect(Collectors.joining(" "));
  }

  private static <T> String lines(List<T> rows, Function<T, String> line) {
    return rows.stream().map(line).collect(Collectors.joining("\n"));
  }
}
