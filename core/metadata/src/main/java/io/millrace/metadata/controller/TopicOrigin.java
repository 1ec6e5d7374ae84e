package io.millrace.metadata.controller;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/// What a restored topic takes over from its lost cluster. CreateTopics carries it as the setting
/// [#KEY], which is not stored.
///
/// @param leaderEpoch in which every partition begins
/// @param highestProducerId that the topic's partitions remember
public record TopicOrigin(Uuid topicId, int leaderEpoch, long highestProducerId) {
  public static final String KEY = "millrace.restored.from";

  /// The lengths leave room for later epochs and ids.
  private static final Pattern FORM = Pattern.compile("([\\w-]{22}):(\\d{1,9}):(\\d{1,18})");

  /// @throws InvalidConfigurationException if `value` is no [#text]
  public static TopicOrigin parse(String value) {
    Matcher parts = FORM.matcher(value);
    if (!parts.matches() || Uuid.RESERVED.contains(Uuid.fromString(parts.group(1)))) {
      throw new InvalidConfigurationException(
          KEY + " is for `millrace tier restore`, and must be TOPIC-ID:EPOCH:PRODUCER-ID.");
    }
    return new TopicOrigin(
        Uuid.fromString(parts.group(1)),
        Integer.parseInt(parts.group(2)),
        Long.parseLong(parts.group(3)));
  }

  public String text() {
    return topicId + ":" + leaderEpoch + ":" + highestProducerId;
  }
}
