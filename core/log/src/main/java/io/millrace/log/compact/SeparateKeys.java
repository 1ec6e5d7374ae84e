package io.millrace.log.compact;

import java.nio.ByteBuffer;
import java.util.function.Predicate;
import org.apache.kafka.common.internals.Topic;

/// Which keys of a topic stand for themselves, so that all but the last record of each may go.
///
/// In `__consumer_offsets` those do not that tell of single members of a group (KIP-848, KIP-1071),
/// who share its partitions: one takes what another has let go of. A replica that was away copies
/// what others have compacted meanwhile behind what it has itself, and finds a partition taken that
/// nobody let go of. Kafka 4.4.0 compacts them, and cannot load the groups of such a replica
/// (`ConsumerGroup.addPartitionEpochs`). Here they stay; they are few beside the commits.
final class SeparateKeys {

  /// Types of keys, their first two bytes: 0 and 1 are commits, 2 is a whole classic group.
  private static final short LAST_SEPARATE_GROUP_KEY = 2;

  private SeparateKeys() {}

  static Predicate<ByteBuffer> of(String topic) {
    return topic.equals(Topic.GROUP_METADATA_TOPIC_NAME)
        ? key ->
            key.remaining() >= Short.BYTES
                && key.getShort(key.position()) <= LAST_SEPARATE_GROUP_KEY
        : _ -> true;
  }
}
