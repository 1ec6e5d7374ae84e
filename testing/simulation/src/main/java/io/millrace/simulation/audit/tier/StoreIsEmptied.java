package io.millrace.simulation.audit.tier;

import io.millrace.metadata.identity.TopicDeletion;
import io.millrace.replication.partition.Partition;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.bucket.Bucket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.image.MetadataImage;

/// Once the trash has expired, the store has no object of a deleted topic, and no segment below a
/// log start offset. This uses no history, so it also holds after rewinds and restores.
///
/// @param mayBeUnlisted whether a restore may have undone the partition's creation or its tiering
public record StoreIsEmptied(
    MetadataImage image,
    Map<History, Partition> leaders,
    Bucket bucket,
    Predicate<TopicIdPartition> mayBeUnlisted) {

  private static final Pattern OBJECT =
      Pattern.compile(
          "(?<folder>(?:segments|manifests)/(?<topic>[^/]+)/(?<id>[^/]+)/(?<index>\\d+)/).*");
  private static final Pattern SEGMENT = Pattern.compile("(segments/.*/(\\d+)-[\\w-]+)\\.[^/]+");

  public void check() {
    for (String key : bucket.below("").keySet()) {
      Matcher name = OBJECT.matcher(key);
      if (name.matches()) {
        var id =
            new TopicIdPartition(
                Uuid.fromString(name.group("id")),
                Integer.parseInt(name.group("index")),
                name.group("topic"));
        check(key, name.group("folder"), id);
      }
    }
  }

  private void check(String key, String folder, TopicIdPartition id) {
    if (image.topics().getPartition(id.topicId(), id.partition()) == null) {
      boolean deleted =
          image.topics().getTopic(id.topicId()) == null
              && TopicDeletion.TABLE.get(image, id.topicId()) != null;
      require(!deleted && mayBeUnlisted.test(id), "no topic has " + key);
      return;
    }
    Map.Entry<History, Partition> leader =
        leaders.entrySet().stream()
            .filter(it -> it.getKey().id().topicId().equals(id.topicId()))
            .filter(it -> it.getKey().id().partition() == id.partition())
            .findFirst()
            .orElseThrow(() -> new InvariantBroken(StoreIsEmptied.class, id + " has no leader"));
    long start = leader.getValue().logStartOffset();
    Matcher segment = SEGMENT.matcher(key);
    if (segment.matches() && baseOffset(key) < start && !reaches(segment.group(1), start)) {
      // A compacted segment may extend beyond its last batch, up to the next one.
      boolean mayExtend =
          leader.getKey().settings().wasCompacted()
              && bucket.below(folder).keySet().stream()
                  .mapToLong(StoreIsEmptied::baseOffset)
                  .noneMatch(next -> baseOffset(key) < next && next <= start);
      require(
          mayExtend
              || (!leader.getValue().hosted().log().config().tier().enabled()
                  && mayBeUnlisted.test(id)),
          key + " is below the log start offset " + start);
    }
  }

  private static long baseOffset(String key) {
    Matcher segment = SEGMENT.matcher(key);
    return segment.matches() ? Long.parseLong(segment.group(2)) : -1;
  }

  private boolean reaches(String segment, long offset) {
    return bucket.below(segment + ".").entrySet().stream()
        .filter(it -> it.getKey().endsWith(".log") && it.getValue().whole())
        .map(it -> MemoryRecords.readableRecords(ByteBuffer.wrap(it.getValue().payload())))
        .anyMatch(it -> it.lastBatch().filter(last -> last.lastOffset() >= offset).isPresent());
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new InvariantBroken(StoreIsEmptied.class, otherwise);
    }
  }
}
