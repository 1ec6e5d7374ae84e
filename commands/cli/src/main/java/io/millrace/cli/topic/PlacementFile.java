package io.millrace.cli.topic;

import io.millrace.admin.text.ShellCommand;
import io.millrace.management.hot.advice.HotReport;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import java.util.ArrayList;
import java.util.List;

/// The file that the partitioner of pinned keys reads: `key.KEY=PARTITION`, with bytes that are no
/// letters or digits as `%XX`.
final class PlacementFile {
  private PlacementFile() {}

  /// Places for the busiest keys of a topic.
  ///
  /// @throws CommandFailure where no keys are known
  static List<String> lines(HotReport report, int keys) {
    String topic = report.traffic().topic();
    var places = report.placement(keys);
    if (places.isEmpty()) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "topic " + topic + ": no busy keys are known",
          "keys are counted where a partition is hot: " + new ShellCommand("topic hot", topic));
    }
    List<String> lines = new ArrayList<>();
    lines.add("# Partitions of the busiest keys of " + topic + ".");
    lines.add(
        "# All producers need the same file. Topics that are joined with it belong here, too.");
    lines.add("topics=" + topic);
    places.forEach((key, partition) -> lines.add("key." + key.encoded() + "=" + partition));
    return lines;
  }
}
