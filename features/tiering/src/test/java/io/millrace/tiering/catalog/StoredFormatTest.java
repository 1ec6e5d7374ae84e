package io.millrace.tiering.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.real.RealWorld;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.StoreBench;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.tiering.store.objects.Inventory;
import io.millrace.tiering.store.objects.ObjectSegmentStore;
import io.millrace.tiering.store.open.SegmentStores;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

/// Opens what the first version with tiered storage wrote: a folder store, and the catalog's
/// partition. The topic `c` was compacted several times. The files never change; a new format adds
/// a folder.
class StoredFormatTest {

  private static final Path FORMAT_1 = Path.of("src/test/resources/format-1").toAbsolutePath();

  @Test
  void catalogAndManifestNameTheSameSoundSegments() throws Exception {
    Shard shard = new Shard(0, 0);
    shard.replay(
        MemoryRecords.readableRecords(
            ByteBuffer.wrap(Files.readAllBytes(FORMAT_1.resolve("catalog.log")))),
        0);

    try (RealWorld world = RealWorld.builder().loops(1).build()) {
      ObjectSegmentStore store =
          SegmentStores.ofObjects(
              new StoreSettings(Map.of("tier.store", "file:" + FORMAT_1)), world);
      try (AutoCloseable _ = store::close) {
        Inventory inventory = store.inventory();
        TopicIdPartition partition = StoreBench.await(inventory.partitions()).getFirst();
        PartitionManifest manifest = StoreBench.await(inventory.manifest(partition));
        Collection<RemoteSegment> segments = shard.of(partition).all();

        assertThat(segments)
            .extracting(RemoteSegment::compacted)
            .containsExactly(
                new Compacted(90_026, Long.MAX_VALUE), new Compacted(99_026, Long.MAX_VALUE));
        assertThat(segments).map(RemoteSegment::metadata).isEqualTo(manifest.segments());
        assertThat(manifest.settings()).containsEntry("cleanup.policy", "compact");
        manifest.segments().forEach(segment -> StoreBench.await(inventory.check(segment)));
      }
    }
  }
}
