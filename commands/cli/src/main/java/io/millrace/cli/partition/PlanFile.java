package io.millrace.cli.partition;

import com.fasterxml.jackson.core.JacksonException;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.input.TextFile;
import io.millrace.toolkit.input.TextInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// Reads the plans of `kafka-reassign-partitions`: its JSON, or all that `--generate` has printed,
/// where the proposed assignment follows the current one.
final class PlanFile {

  private static final String PROPOSED = "Proposed partition reassignment configuration";

  private PlanFile() {}

  /// The replicas that the plan gives to each partition.
  static Map<TopicPartition, List<Integer>> read(Path file) {
    try {
      return parse(TextFile.read(file));
    } catch (IOException | IllegalArgumentException | ClassCastException e) {
      throw CommandFailure.usage(
          "cannot use " + file + ": " + reason(file, e),
          "{\"version\":1,\"partitions\":[{\"topic\":\"t\",\"partition\":0,\"replicas\":[1,2]}]}");
    }
  }

  private static Map<TopicPartition, List<Integer>> parse(String text) throws IOException {
    int proposed = text.lastIndexOf(PROPOSED);
    String plan = proposed < 0 ? text : text.substring(proposed + PROPOSED.length());
    if (!(Json.read(plan) instanceof Map<?, ?> json)
        || !(json.get("partitions") instanceof List<?> entries)) {
      throw new IllegalArgumentException("it has no list \"partitions\"");
    }
    Map<TopicPartition, List<Integer>> target = new LinkedHashMap<>();
    for (Object entry : entries) {
      Map<?, ?> fields = (Map<?, ?>) entry;
      TopicPartition partition =
          new TopicPartition(
              required(fields, "topic").toString(), number(required(fields, "partition")));
      List<?> ids = (List<?>) required(fields, "replicas");
      if (target.put(partition, ids.stream().map(PlanFile::number).toList()) != null) {
        throw new IllegalArgumentException("it names " + partition + " twice");
      }
    }
    return target;
  }

  private static Object required(Map<?, ?> fields, String name) {
    Object value = fields.get(name);
    if (value == null) {
      throw new IllegalArgumentException("a partition without \"" + name + "\"");
    }
    return value;
  }

  /// Spreadsheets write numbers as text.
  private static int number(Object value) {
    try {
      return Integer.parseInt(value.toString().strip());
    } catch (NumberFormatException _) {
      throw new IllegalArgumentException("\"" + value + "\" is not an integer");
    }
  }

  private static String reason(Path file, Exception e) {
    if (Files.isDirectory(file)) {
      return "it is a directory";
    }
    return switch (e) {
      case JacksonException json ->
          json.getOriginalMessage()
              + " (line "
              + json.getLocation().getLineNr()
              + ", column "
              + json.getLocation().getColumnNr()
              + ")";
      case IOException io -> TextInput.reason(io);
      default -> String.valueOf(e.getMessage());
    };
  }
}
