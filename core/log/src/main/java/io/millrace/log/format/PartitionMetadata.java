package io.millrace.log.format;

import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/// `partition.metadata`: the topic id that a partition's folder belongs to. Two lines, `version: 0`
/// and `topic_id: ` with the id in base64.
public final class PartitionMetadata {

  private static final String VERSION = "version: ";
  private static final String TOPIC_ID = "topic_id: ";

  /// Bytes that corruption may have changed.
  private static final int MOST_DAMAGED = 3;

  private PartitionMetadata() {}

  /// [Uuid#ZERO_UUID] when the folder has no such file.
  ///
  /// @throws MalformedFileException when the content cannot be used
  public static Uuid read(Disk disk, Path dir) throws IOException {
    Path file = dir.resolve(LogFiles.PARTITION_METADATA);
    if (!disk.exists(file)) {
      return Uuid.ZERO_UUID;
    }
    Uuid id = Uuid.ZERO_UUID;
    for (String line : new String(disk.read(file), StandardCharsets.UTF_8).lines().toList()) {
      if (line.startsWith(VERSION) && !line.substring(VERSION.length()).trim().equals("0")) {
        throw new MalformedFileException(file, "unknown " + line);
      }
      if (line.startsWith(TOPIC_ID)) {
        try {
          id = Uuid.fromString(line.substring(TOPIC_ID.length()).trim());
        } catch (IllegalArgumentException e) {
          throw new MalformedFileException(file, "malformed topic id");
        }
      }
    }
    if (id.equals(Uuid.ZERO_UUID)) {
      throw new MalformedFileException(file, "no topic id");
    }
    return id;
  }

  /// What a file that does not name a topic still tells of it.
  public enum Likeness {
    /// It has the id, but for a few characters. Ids are random, so no other topic's is so near.
    SAME,
    /// It has another id, which may be damaged.
    OTHER,
    /// It is missing, or nothing of an id is left.
    UNKNOWN
  }

  public static Likeness likeness(Disk disk, Path dir, Uuid topicId) throws IOException {
    Path file = dir.resolve(LogFiles.PARTITION_METADATA);
    byte[] wanted = content(topicId);
    byte[] found = disk.exists(file) ? disk.read(file) : new byte[0];
    if (found.length < wanted.length) {
      return Likeness.UNKNOWN;
    }
    int idAt = wanted.length - topicId.toString().length();
    if (differences(wanted, found, idAt, wanted.length) <= MOST_DAMAGED) {
      return Likeness.SAME;
    }
    long unreadable = IntStream.range(idAt, wanted.length).filter(i -> found[i] <= ' ').count();
    return differences(wanted, found, 0, idAt) + unreadable <= MOST_DAMAGED
        ? Likeness.OTHER
        : Likeness.UNKNOWN;
  }

  private static long differences(byte[] one, byte[] other, int from, int to) {
    return IntStream.range(from, to).filter(i -> one[i] != other[i]).count();
  }

  /// Writes the file anew, durably. Blocks.
  public static void replace(Disk disk, Path dir, Uuid topicId) throws IOException {
    disk.replace(dir.resolve(LogFiles.PARTITION_METADATA), content(topicId));
  }

  private static byte[] content(Uuid topicId) {
    return (VERSION + "0\n" + TOPIC_ID + topicId).getBytes(StandardCharsets.UTF_8);
  }

  /// Writes the file without waiting for the device; the log's first flush syncs it.
  public static void write(Disk disk, Path dir, Uuid topicId) throws IOException {
    disk.overwrite(dir.resolve(LogFiles.PARTITION_METADATA), content(topicId));
  }
}
