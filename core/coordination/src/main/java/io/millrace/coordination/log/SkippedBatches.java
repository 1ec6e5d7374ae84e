package io.millrace.coordination.log;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.internals.Topic;

/// The batches that the operator has given up, so that their shards can load.
public record SkippedBatches(Map<TopicPartition, Set<Long>> offsets) {
  private static final Pattern ENTRY = Pattern.compile("(.+)-(\\d{1,9})@(\\d{1,18})");

  /// @param key the setting's name, for the error message
  /// @throws ConfigException unless each entry names an offset in a coordinator's topic
  public static SkippedBatches parse(String key, List<?> entries) {
    Map<TopicPartition, Set<Long>> offsets = new LinkedHashMap<>();
    for (Object entry : entries) {
      Matcher parts = ENTRY.matcher(entry.toString());
      if (!parts.matches() || !Topic.isInternal(parts.group(1))) {
        throw new ConfigException(
            key, entry, "expected an entry such as __consumer_offsets-3@1200");
      }
      var partition = new TopicPartition(parts.group(1), Integer.parseInt(parts.group(2)));
      offsets.computeIfAbsent(partition, _ -> new TreeSet<>()).add(Long.parseLong(parts.group(3)));
    }
    return new SkippedBatches(offsets);
  }

  Set<Long> of(TopicPartition partition) {
    return offsets.getOrDefault(partition, Set.of());
  }
}
