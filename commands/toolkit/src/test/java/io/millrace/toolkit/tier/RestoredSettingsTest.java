package io.millrace.toolkit.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.tiering.store.PartitionManifest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestoredSettingsTest {

  private static final TopicIdPartition ORDERS = new TopicIdPartition(new Uuid(1, 2), 0, "orders");
  private static final long DAY_MS = 86_400_000;

  /// Ten records of day 0, and ten of day 30.
  private static PartitionManifest manifest(Map<String, String> defaults) {
    return new PartitionManifest(
        ORDERS,
        0,
        1,
        3,
        new TreeMap<>(Map.of("remote.storage.enable", "true")),
        new TreeMap<>(defaults),
        0,
        List.of(segment(0, 0), segment(10, 30 * DAY_MS)),
        List.of(),
        0);
  }

  private static RemoteLogSegmentMetadata segment(long offset, long timestampMs) {
    return new RemoteLogSegmentMetadata(
        RemoteLogSegmentId.generateNew(ORDERS),
        offset,
        offset + 9,
        timestampMs,
        1,
        0,
        100,
        Map.of(0, offset));
  }

  @Test
  void formerDefaultsAreSetWhereTheyDiffer() {
    var manifest =
        manifest(
            Map.of(
                "cleanup.policy",
                "compact",
                "segment.ms",
                "5",
                "flush.ms",
                "7",
                "min.insync.replicas",
                "3"));
    assertThat(
            new RestoredSettings(manifest, Map.of())
                .forCluster(Map.of("segment.ms", "5", "flush.ms", "8"), 2))
        .containsAllEntriesOf(
            Map.of("cleanup.policy", "compact", "flush.ms", "7", "min.insync.replicas", "2"))
        .doesNotContainKey("segment.ms");
  }

  @Test
  void aManifestWithoutDefaultsKeepsAllRecords() {
    RestoredSettings settings = new RestoredSettings(manifest(Map.of()), Map.of());
    assertThat(settings.forCluster(Map.of("retention.ms", "1", "cleanup.policy", "compact"), 1))
        .containsAllEntriesOf(
            Map.of("retention.ms", "-1", "retention.bytes", "-1", "cleanup.policy", "delete"));
    assertThat(settings.unknownWarning().orElseThrow()).contains("retention.ms=-1");
    assertThat(settings.retentionWarning(settings.manifest(), 99 * DAY_MS)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"retention.ms", "retention.bytes"})
  void thePlanNamesWhatRetentionWouldRemove(String key) {
    var manifest = manifest(Map.of(key, "100"));
    assertThat(
            new RestoredSettings(manifest, Map.of())
                .retentionWarning(manifest, 30 * DAY_MS)
                .orElseThrow())
        .contains("offsets 0..9 of orders-0");
    assertThat(
            new RestoredSettings(manifest, Map.of(key, "-1"))
                .retentionWarning(manifest, 30 * DAY_MS))
        .isEmpty();
  }
}
