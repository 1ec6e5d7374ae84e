package io.millrace.console.report;

import io.millrace.admin.report.CorruptRange;
import io.millrace.replication.repair.Unrepaired;
import io.millrace.server.NodeView;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/// The lines of a broker's [Unrepaired] ranges.
///
/// ```
/// TOPIC PARTITION FIRST_OFFSET LAST_OFFSET LOST
/// ```
final class CorruptBatches {

  private CorruptBatches() {}

  /// Blocks.
  static String linesOf(NodeView node) {
    return Reporter.await(node.unrepaired()).stream()
        .map(CorruptBatches::line)
        .collect(Collectors.joining("\n"));
  }

  private static String line(Unrepaired range) {
    return String.join(
        " ",
        range.partition().topic(),
        String.valueOf(range.partition().partition()),
        String.valueOf(range.firstOffset()),
        String.valueOf(range.lastOffset()),
        String.valueOf(range.lost()));
  }

  static CorruptRange parse(String line) {
    Words words = new Words(line);
    return new CorruptRange(
        new TopicPartition(words.text(), words.smallNumber()),
        words.number(),
        words.number(),
        Boolean.parseBoolean(words.text()));
  }
}
