package io.millrace.server.api.data;

import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.hosted.TopicTable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Finds the topic that a request names without allocating its name or id. A direct-mapped cache of
/// the [TopicTable], which belongs to one loop.
final class RecentTopics {

  private static final int SLOTS = 1_024;

  private final @Nullable HostedTopic[] slots = new HostedTopic[SLOTS];
  private TopicTable table = TopicTable.EMPTY;

  @Nullable HostedTopic byName(TopicTable current, ByteBuffer bytes, int at, int length) {
    int hash = 0;
    for (int i = 0; i < length; i++) {
      hash = 31 * hash + bytes.get(at + i);
    }
    int slot = slot(current, hash);
    HostedTopic topic = slots[slot];
    if (topic == null || !matches(topic.nameBytes(), bytes, at, length)) {
      byte[] name = new byte[length];
      bytes.get(at, name);
      topic = current.topic(new String(name, StandardCharsets.UTF_8));
      slots[slot] = topic;
    }
    return topic;
  }

  @Nullable HostedTopic byId(TopicTable current, long mostBits, long leastBits) {
    int slot = slot(current, Long.hashCode(mostBits ^ leastBits));
    HostedTopic topic = slots[slot];
    if (topic == null
        || topic.id().getMostSignificantBits() != mostBits
        || topic.id().getLeastSignificantBits() != leastBits) {
      topic = current.topic(new Uuid(mostBits, leastBits));
      slots[slot] = topic;
    }
    return topic;
  }

  private int slot(TopicTable current, int hash) {
    if (current != table) {
      table = current;
      Arrays.fill(slots, null);
    }
    return (hash ^ (hash >>> 16)) & (SLOTS - 1);
  }

  private static boolean matches(byte[] name, ByteBuffer bytes, int at, int length) {
    if (name.length != length) {
      return false;
    }
    for (int i = 0; i < length; i++) {
      if (bytes.get(at + i) != name[i]) {
        return false;
      }
    }
    return true;
  }
}
