package io.millrace.console.report;

import io.millrace.admin.report.TieredPartition;
import io.millrace.server.NodeView;
import io.millrace.tiering.TierStatus;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/// The lines of a broker's [TieredPartition]s.
final class TieredLines {

  /// A store may answer with a whole page, for each of thousands of partitions.
  private static final int MOST_CHARACTERS = 500;

  private TieredLines() {}

  /// Blocks.
  static String linesOf(NodeView node) {
    return Reporter.await(node.tiered()).stream()
        .map(status -> line(of(status)))
        .collect(Collectors.joining("\n"));
  }

  private static TieredPartition of(TierStatus status) {
    String failure =
        Objects.requireNonNullElse(
            status.readFailure(), Objects.requireNonNullElse(status.dutyFailure(), ""));
    return new TieredPartition(
        status.partition(),
        status.remoteBytes(),
        failure.substring(0, Math.min(failure.length(), MOST_CHARACTERS)));
  }

  static String line(TieredPartition partition) {
    TopicPartition id = partition.id();
    return String.join(
        " ",
        id.topic(),
        String.valueOf(id.partition()),
        String.valueOf(partition.remoteBytes()),
        URLEncoder.encode(partition.failure(), StandardCharsets.UTF_8));
  }

  static TieredPartition parse(String line) {
    Words words = new Words(line);
    return new TieredPartition(
        new TopicPartition(words.text(), words.smallNumber()),
        words.number(),
        URLDecoder.decode(words.text(), StandardCharsets.UTF_8));
  }
}
