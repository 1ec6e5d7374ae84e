package io.millrace.console.report;

import io.millrace.server.NodeView;
import io.millrace.tiering.TierStatus;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/// A tiered partition as its leader has it.
///
/// @param failure what its leader cannot do with the store, and why; empty where all works
public record TieredPartition(TopicPartition id, long remoteBytes, String failure) {

  /// A store may answer with a whole page, for each of thousands of partitions.
  private static final int MOST_CHARACTERS = 500;

  /// Blocks.
  static String linesOf(NodeView node) {
    return Reporter.await(node.tiered()).stream()
        .map(status -> of(status).line())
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

  String line() {
    return String.join(
        " ",
        id.topic(),
        String.valueOf(id.partition()),
        String.valueOf(remoteBytes),
        URLEncoder.encode(failure, StandardCharsets.UTF_8));
  }

  static TieredPartition parse(String line) {
    Words words = new Words(line);
    return new TieredPartition(
        new TopicPartition(words.text(), words.smallNumber()),
        words.number(),
        URLDecoder.decode(words.text(), StandardCharsets.UTF_8));
  }
}
