package io.millrace.tiering.store.objects;

import static io.millrace.metadata.json.PlainJson.JSON;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.JsonParser;
import io.millrace.runtime.Invariant;
import io.millrace.tiering.store.PartitionManifest;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.jspecify.annotations.Nullable;

/// The content of a manifest: the JSON of [Stored], followed by that of [Extension]. Releases up to
/// 0.4 refuse unknown fields and versions, but stop reading after the first value.
final class ManifestFormat {
  private static final int VERSION = 2;

  /// @param defaults since version 2
  /// @param segments Kafka's `RemoteLogSegmentMetadataRecord` of each, in Base64
  record Stored(
      int version,
      String topic,
      String topicId,
      int partition,
      int leaderEpoch,
      int partitions,
      int replicas,
      SortedMap<String, String> settings,
      @Nullable SortedMap<String, String> defaults,
      long logStartOffset,
      List<byte[]> segments) {}

  /// Readers ignore the fields that they do not know.
  @JsonIgnoreProperties(ignoreUnknown = true)
  record Extension(long compactedBelow, List<byte[]> trimmed) {}

  private ManifestFormat() {}

  /// Both values. Each ends with an empty list of segments, which [ManifestBytes] fills.
  static List<byte[]> withoutSegments(PartitionManifest manifest) {
    TopicIdPartition id = manifest.partition();
    try {
      return List.of(
          JSON.writeValueAsBytes(
              new Stored(
                  VERSION,
                  id.topic(),
                  id.topicId().toString(),
                  id.partition(),
                  manifest.leaderEpoch(),
                  manifest.partitions(),
                  manifest.replicas(),
                  manifest.settings(),
                  manifest.defaults(),
                  manifest.logStartOffset(),
                  List.of())),
          JSON.writeValueAsBytes(new Extension(manifest.compactedBelow(), List.of())));
    } catch (IOException e) {
      throw Invariant.broken("a manifest is text and numbers", e);
    }
  }

  static PartitionManifest read(String key, byte[] content) throws IOException {
    try (JsonParser values = JSON.createParser(content)) {
      Stored stored = JSON.readValue(values, Stored.class);
      if (stored.version() < 1 || stored.version() > VERSION) {
        throw new IOException("it has version " + stored.version());
      }
      Extension extension =
          values.nextToken() == null
              ? new Extension(-1, List.of())
              : JSON.readValue(values, Extension.class);
      return new PartitionManifest(
          new TopicIdPartition(
              Uuid.fromString(stored.topicId()), stored.partition(), stored.topic()),
          stored.leaderEpoch(),
          stored.partitions(),
          stored.replicas(),
          stored.settings(),
          Objects.requireNonNullElseGet(stored.defaults(), TreeMap::new),
          stored.logStartOffset(),
          segments(stored.segments()),
          segments(extension.trimmed()),
          extension.compactedBelow());
    } catch (IOException | RuntimeException e) {
      throw new IOException(
          key + " is not a manifest that this version can read: " + e.getMessage(), e);
    }
  }

  private static List<RemoteLogSegmentMetadata> segments(List<byte[]> records) {
    return records.stream()
        .map(new RemoteLogMetadataSerde()::deserialize)
        .map(RemoteLogSegmentMetadata.class::cast)
        .toList();
  }
}
