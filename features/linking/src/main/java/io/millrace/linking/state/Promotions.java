package io.millrace.linking.state;

import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.ChunkedTable;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.TableRegistry;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;

/// The switch offsets of each topic's last promotion, by partition. They outlive the records at
/// those offsets, and the link.
public final class Promotions {

  private Promotions() {}

  /// Empty unless they were recorded for the topic's current role.
  public static Map<Integer, Long> offsets(MetadataImage image, LinkedTopic topic) {
    return table(topic.sinceLeaderEpoch()).get(image, topic.topicId());
  }

  /// Keeps the offsets of the other partitions.
  public static LinkUpdate store(
      MetadataImage image, LinkedTopic topic, Map<Integer, Long> changed) {
    Map<Integer, Long> offsets = offsets(image, topic);
    offsets.putAll(changed);
    return LinkUpdate.of(table(topic.sinceLeaderEpoch()).put(image, topic.topicId(), offsets));
  }

  /// See [ChunkedTable#version].
  public static Object version(MetadataImage image, LinkedTopic topic) {
    return table(topic.sinceLeaderEpoch()).version(image, topic.topicId());
  }

  /// A value is the topic's `sinceLeaderEpoch`, then each known partition and its offset, all
  /// separated by spaces. That of another epoch counts as empty.
  private static ChunkedTable<Uuid, Map<Integer, Long>> table(int epoch) {
    return ChunkedTable.of(
        TableRegistry.PROMOTIONS,
        Codec.UUID,
        new Codec<>(offsets -> format(epoch, offsets), text -> parse(epoch, text)));
  }

  private static String format(int epoch, Map<Integer, Long> offsets) {
    var text = new StringBuilder().append(epoch);
    offsets.forEach((index, offset) -> text.append(' ').append(index).append(' ').append(offset));
    return text.toString();
  }

  private static Map<Integer, Long> parse(int epoch, String text) {
    Map<Integer, Long> offsets = new TreeMap<>();
    if (text.startsWith(epoch + " ")) {
      String[] fields = text.split(" ", -1);
      for (int i = 1; i < fields.length; i += 2) {
        offsets.put(Integer.valueOf(fields[i]), Long.valueOf(fields[i + 1]));
      }
    }
    return offsets;
  }
}
