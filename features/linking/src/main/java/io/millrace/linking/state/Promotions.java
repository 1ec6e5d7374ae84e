package io.millrace.linking.state;

import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.LongValues;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.image.MetadataImage;

/// The switch offsets of each topic's last promotion, by partition. They outlive the records at
/// those offsets, and the link.
public final class Promotions {
  /// [LongValues] by topic id: the topic's `sinceLeaderEpoch`, then each known partition and its
  /// offset, all separated by spaces.
  public static final String TABLE = "promotions";

  private Promotions() {}

  /// Empty unless they were recorded for the topic's current role.
  public static Map<Integer, Long> offsets(MetadataImage image, LinkedTopic topic) {
    Map<Integer, Long> offsets = new TreeMap<>();
    String text = text(image, topic);
    if (text.startsWith(topic.sinceLeaderEpoch() + " ")) {
      String[] fields = text.split(" ", -1);
      for (int i = 1; i < fields.length; i += 2) {
        offsets.put(Integer.valueOf(fields[i]), Long.valueOf(fields[i + 1]));
      }
    }
    return offsets;
  }

  /// Keeps the offsets of the other partitions.
  public static LinkUpdate store(
      MetadataImage image, LinkedTopic topic, Map<Integer, Long> changed) {
    Map<Integer, Long> offsets = offsets(image, topic);
    offsets.putAll(changed);
    var text = new StringBuilder().append(topic.sinceLeaderEpoch());
    offsets.forEach((index, offset) -> text.append(' ').append(index).append(' ').append(offset));
    return LongValues.replace(image, TABLE, topic.topicId().toString(), text.toString());
  }

  public static String text(MetadataImage image, LinkedTopic topic) {
    return LongValues.get(image, TABLE, topic.topicId().toString());
  }
}
