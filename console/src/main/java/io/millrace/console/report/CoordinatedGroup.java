package io.millrace.console.report;

import io.millrace.coordination.group.GroupView;
import io.millrace.server.NodeView;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/// A group of consumers as its coordinator has it. Its id is URL-encoded, since it may be any text.
///
/// ```
/// ID TYPE STATE COUNT    and COUNT times TOPIC PARTITION OFFSET, on the same line
/// ```
///
/// @param committed the offset of the next record, by partition
public record CoordinatedGroup(
    String id, GroupType type, GroupState state, Map<TopicPartition, Long> committed) {

  /// Whether a group reads topics as consumers do, unlike one of Connect's workers.
  public static boolean consumes(GroupType type, String protocol) {
    return type == GroupType.CONSUMER || protocol.isEmpty() || protocol.equals("consumer");
  }

  /// Asks one shard after the other, so that their loops serve clients in between. Blocks.
  static CharSequence linesOf(NodeView node) {
    StringBuilder lines = new StringBuilder();
    for (LedPartition shard :
        LedPartition.of(node.hosted().topic(Topic.GROUP_METADATA_TOPIC_NAME))) {
      for (GroupView group : Reporter.await(node.groups(shard.id()))) {
        GroupType type = GroupType.parse(group.type());
        if (consumes(type, group.protocol())) {
          new CoordinatedGroup(group.id(), type, GroupState.parse(group.state()), group.offsets())
              .writeTo(lines);
        }
      }
    }
    return lines;
  }

  void writeTo(StringBuilder lines) {
    lines.append(URLEncoder.encode(id, StandardCharsets.UTF_8));
    lines.append(' ').append(type).append(' ').append(state).append(' ').append(committed.size());
    committed.forEach((partition, offset) -> {
      lines.append(' ').append(partition.topic()).append(' ').append(partition.partition());
      lines.append(' ').append(offset.longValue());
    });
    lines.append('\n');
  }

  static CoordinatedGroup parse(String line) {
    Words words = new Words(line);
    String id = URLDecoder.decode(words.text(), StandardCharsets.UTF_8);
    GroupType type = GroupType.parse(words.text());
    GroupState state = GroupState.parse(words.text());
    int count = words.smallNumber();
    Map<TopicPartition, Long> committed = HashMap.newHashMap(count);
    for (int i = 0; i < count; i++) {
      committed.put(new TopicPartition(words.text(), words.smallNumber()), words.number());
    }
    return new CoordinatedGroup(id, type, state, committed);
  }
}
