package io.millrace.tiering.store.objects;

import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.transfer.Transfer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.server.log.remote.metadata.storage.serialization.RemoteLogMetadataSerde;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// A manifest's JSON ([ManifestFormat]), encoded while the store reads it. A new leader writes the
/// manifests of all its partitions, and together they are larger than the catalog. Any thread.
///
/// The parts of each of its two values are the head, one for each segment, and the end.
final class ManifestBytes implements Transfer {

  private static final String END = "]}";

  private final PartitionManifest manifest;
  private final RemoteLogMetadataSerde serde = new RemoteLogMetadataSerde();

  /// Where each part begins, and the last one ends.
  private final int[] starts;

  ManifestBytes(PartitionManifest manifest) {
    this.manifest = manifest;
    this.starts = new int[manifest.segments().size() + manifest.trimmed().size() + 5];
    for (int i = 1; i < starts.length; i++) {
      starts[i] = Math.addExact(starts[i - 1], part(i - 1).length);
    }
  }

  int length() {
    return starts[starts.length - 1];
  }

  @Override
  public void at(ByteBuffer into, long position) {
    int found = Arrays.binarySearch(starts, (int) position);
    int index = found >= 0 ? found : -found - 2;
    for (int skip = (int) position - starts[index]; into.hasRemaining(); skip = 0) {
      byte[] part = part(index++);
      into.put(part, skip, Math.min(part.length - skip, into.remaining()));
    }
  }

  private byte[] part(int index) {
    int second = manifest.segments().size() + 2;
    return index < second
        ? part(0, manifest.segments(), index)
        : part(1, manifest.trimmed(), index - second);
  }

  private byte[] part(int value, List<RemoteLogSegmentMetadata> segments, int index) {
    if (index == 0) {
      byte[] empty = ManifestFormat.withoutSegments(manifest).get(value);
      return Arrays.copyOf(empty, empty.length - END.length());
    }
    if (index > segments.size()) {
      return END.getBytes(StandardCharsets.US_ASCII);
    }
    String record = Base64.getEncoder().encodeToString(serde.serialize(segments.get(index - 1)));
    return ((index == 1 ? "\"" : ",\"") + record + '"').getBytes(StandardCharsets.US_ASCII);
  }
}
