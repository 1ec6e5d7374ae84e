package io.millrace.simulation.fault;

import io.millrace.log.format.BatchHeader;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.virtual.VirtualDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.internal.CompressionType;

/// Gives an uncompressed batch a compression codec, and in half of the cases a matching checksum.
final class UnreadableBatch {
  private static final int CRC_AT = 17;
  private static final int ATTRIBUTES_AT = 21;

  private UnreadableBatch() {}

  /// Damages the last batch of a log that contains the key, and marks that log as damaged.
  ///
  /// @return a description for the timeline
  static String damage(SimulatedNode node, String log, String key, RandomGenerator random) {
    VirtualDisk disk = node.machine().disk();
    for (Path file : disk.filesBelow(Incident.ROOT).reversed()) {
      if (Copies.isSegment(file) && Requests.present(file.getParent()).endsWith(log)) {
        byte[] bytes = disk.peek(file);
        int keyAt = new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf(key);
        if (keyAt >= 0) {
          BitSet changed = BitSet.valueOf(bytes);
          changeCodec(ByteBuffer.wrap(bytes), keyAt, random.nextBoolean());
          changed.xor(BitSet.valueOf(bytes));
          // Otherwise, bits that flip in a dirty page would count as an unsynced write.
          node.setDamaged(file.getParent());
          flip(disk, file, changed);
          return file + " of " + node.name() + " is unreadable at " + keyAt;
        }
      }
    }
    throw new IllegalStateException(log + " of " + node.name() + " lacks " + key);
  }

  private static void changeCodec(ByteBuffer segment, int position, boolean validChecksum) {
    int at = 0;
    while (at + BatchHeader.sizeInBytes(segment, at) <= position) {
      at += BatchHeader.sizeInBytes(segment, at);
    }
    segment.putShort(at + ATTRIBUTES_AT, CompressionType.GZIP.id);
    if (validChecksum) {
      var crc = new CRC32C();
      crc.update(
          segment.array(),
          at + ATTRIBUTES_AT,
          BatchHeader.sizeInBytes(segment, at) - ATTRIBUTES_AT);
      segment.putInt(at + CRC_AT, (int) crc.getValue());
    }
  }

  private static void flip(VirtualDisk disk, Path file, BitSet bits) {
    try {
      for (int bit : bits.stream().toArray()) {
        disk.flipBit(file, bit);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
