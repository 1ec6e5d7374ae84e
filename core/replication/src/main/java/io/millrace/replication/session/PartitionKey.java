package io.millrace.replication.session;

import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A partition as a request names it: by topic name up to version 12, then by topic id.
///
/// Mutable, so that a lookup allocates nothing; a key in a map never changes. Comparable, so that
/// colliding keys from a client leave a hash map fast.
public final class PartitionKey implements Comparable<PartitionKey> {

  private @Nullable String topic;
  private long topicIdHigh;
  private long topicIdLow;
  private int index;

  public void setTopic(String name) {
    topic = name;
    topicIdHigh = 0;
    topicIdLow = 0;
  }

  public void setTopicId(long high, long low) {
    topic = null;
    topicIdHigh = high;
    topicIdLow = low;
  }

  public void setIndex(int partition) {
    index = partition;
  }

  /// Null if the request names topics by id.
  public @Nullable String topic() {
    return topic;
  }

  /// Zero if the request names topics by name. Allocates.
  public Uuid topicId() {
    return new Uuid(topicIdHigh, topicIdLow);
  }

  public long topicIdHigh() {
    return topicIdHigh;
  }

  public long topicIdLow() {
    return topicIdLow;
  }

  public int index() {
    return index;
  }

  public boolean hasSameTopic(PartitionKey other) {
    return topicIdHigh == other.topicIdHigh
        && topicIdLow == other.topicIdLow
        && Objects.equals(topic, other.topic);
  }

  PartitionKey copy() {
    PartitionKey copy = new PartitionKey();
    copy.topic = topic;
    copy.topicIdHigh = topicIdHigh;
    copy.topicIdLow = topicIdLow;
    copy.index = index;
    return copy;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PartitionKey key && index == key.index && hasSameTopic(key);
  }

  @Override
  public int hashCode() {
    return 31 * (Objects.hashCode(topic) + Long.hashCode(topicIdHigh ^ topicIdLow)) + index;
  }

  @Override
  public int compareTo(PartitionKey other) {
    int order = Integer.compare(index, other.index);
    order = order != 0 ? order : Long.compare(topicIdHigh, other.topicIdHigh);
    order = order != 0 ? order : Long.compare(topicIdLow, other.topicIdLow);
    return order != 0 ? order : String.valueOf(topic).compareTo(String.valueOf(other.topic));
  }
}
