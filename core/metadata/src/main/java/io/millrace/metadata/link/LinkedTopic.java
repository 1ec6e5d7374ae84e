package io.millrace.metadata.link;

import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// The role of a topic in a cluster link. It changes to or from [Mode#MIRROR] only together with
/// the leader epochs of all partitions, so no leader epoch has both mirrored and local appends.
///
/// @param link may have been deleted
/// @param sinceLeaderEpoch the leader epoch of the last change to or from a mirror; 0 if none
/// @param switching whether a mirror is about to accept writes
public record LinkedTopic(
    String link, Uuid topicId, Mode mode, int sinceLeaderEpoch, boolean switching) {

  /// By topic name. An entry outlives its topic.
  public static final MetadataTable<String, LinkedTopic> TABLE =
      MetadataTable.of(
          TableRegistry.TOPICS,
          Codec.STRING,
          Codec.fields(
              it -> List.of(it.link, it.topicId, it.mode, it.sinceLeaderEpoch, it.switching),
              LinkedTopic::parse));

  /// The subscription patterns of clients whose id begins with this match only writable topics.
  public static final String WORKER_CLIENT_ID = "region-worker";

  public enum Mode {
    /// Only the link appends.
    MIRROR,
    /// Only the markers of open transactions are appended.
    FENCED,
    WRITABLE
  }

  /// Null unless the topic exists and has been part of a link.
  public static @Nullable LinkedTopic of(MetadataImage image, String topic) {
    return image.topics().getTopic(topic) instanceof TopicImage existing
            && TABLE.get(image, topic) instanceof LinkedTopic stored
            && stored.topicId.equals(existing.id())
        ? stored
        : null;
  }

  /// Whether a topic exists that a broker without links would wrongly accept writes for.
  public static boolean anyIsReadOnly(MetadataImage image) {
    return TABLE.keys(image).stream()
        .anyMatch(
            name -> of(image, name) instanceof LinkedTopic topic && topic.mode != Mode.WRITABLE);
  }

  public static boolean isWorker(@Nullable String clientId) {
    return clientId != null && clientId.startsWith(WORKER_CLIENT_ID);
  }

  public static boolean isHiddenFrom(@Nullable String clientId, MetadataImage image, String topic) {
    return isWorker(clientId)
        && of(image, topic) instanceof LinkedTopic linked
        && linked.mode != Mode.WRITABLE;
  }

  public static boolean differs(MetadataImage before, MetadataImage after, String topic) {
    return !Objects.equals(TABLE.version(before, topic), TABLE.version(after, topic));
  }

  private static LinkedTopic parse(String[] fields) {
    return new LinkedTopic(
        fields[0],
        Uuid.fromString(fields[1]),
        Mode.valueOf(fields[2]),
        Integer.parseInt(fields[3]),
        Boolean.parseBoolean(fields[4]));
  }

  public boolean isMirror() {
    return mode == Mode.MIRROR;
  }

  /// Whether this is a mirror that has accepted writes before.
  public boolean isFormerPrimary() {
    return isMirror() && sinceLeaderEpoch > 0;
  }

  /// The same role in another link.
  public LinkedTopic inLink(String other) {
    return new LinkedTopic(other, topicId, mode, sinceLeaderEpoch, switching);
  }
}
