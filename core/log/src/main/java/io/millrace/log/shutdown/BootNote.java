package io.millrace.log.shutdown;

import io.millrace.log.format.OffsetCheckpoint;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// `.millrace_boot`: what the next start may believe of a directory that was not closed. A line
/// each:
///
/// ```
/// boot.id=…               Disk#bootId, the run of the machine in which its logs were last opened, all of them
/// volume=…                Disk#volumes, what the directory lay on then; a line each
/// created.ms=…            Disk#createdMs of meta.properties, which differs in a copy of the directory
/// broker.epoch=7          once the broker is registered
/// synced.before.ack=true  where all that was promised under that epoch is synced
/// ```
///
/// In the same run of the machine, and as long as the volume stays mounted, the page cache has
/// everything that was written ([LastStop#KILLED]). In that case, and in any run where everything
/// was synced before it was promised, the broker lost nothing, and may tell the controller so with
/// its epoch (KIP-966).
///
/// Written when a load is complete, never before: until then some log may be as a power failure
/// left it; and only if no log is damaged. Kafka knows nothing of it and leaves it alone; a log
/// that Kafka has opened since, and did not close, is recognised by its index files, which Kafka
/// pads.
public final class BootNote {

  public static final String NAME = ".millrace_boot";
  private static final Pattern BOOT = Pattern.compile("^boot\\.id=(.+)$", Pattern.MULTILINE);
  private static final Pattern VOLUME = Pattern.compile("^volume=(.+)$", Pattern.MULTILINE);
  private static final Pattern EPOCH =
      Pattern.compile("^broker\\.epoch=(\\d{1,18})$", Pattern.MULTILINE);

  private static final Pattern CREATED =
      Pattern.compile("^created\\.ms=(\\d{1,18})$", Pattern.MULTILINE);
  private static final String SYNCED = "synced.before.ack=true\n";

  private static final List<String> OFTEN_REPLACED =
      List.of(
          OffsetCheckpoint.HIGH_WATERMARKS, OffsetCheckpoint.RECOVERY_POINTS, ".millrace_cluster");
  private static final long FILE_TIME_TOLERANCE_MS = 100;

  private BootNote() {}

  /// What a note says.
  ///
  /// @param brokerEpoch -1 when the broker was not registered
  /// @param synced all that was promised under that epoch is synced; such a note is durable
  public record Content(PageCache cache, long brokerEpoch, boolean synced) {}

  /// Whether all that was written since the directory's logs were last opened can still be read.
  static boolean isCached(Disk disk, Path directory) throws IOException {
    Content note = read(disk, directory);
    return note != null && isCached(disk, directory, note);
  }

  private static boolean isCached(Disk disk, Path directory, Content note) {
    PageCache now = PageCache.of(disk, directory);
    return now != null && now.hasAllOf(note.cache());
  }

  /// Whether the machine was started again since the note was written, with an empty page cache.
  public static boolean isOfEarlierBoot(Disk disk, Path directory) throws IOException {
    Content note = read(disk, directory);
    return note != null && !note.cache().bootId().equals(disk.bootId());
  }

  /// The epoch under which the broker was last registered and since when it lost nothing that it
  /// promised; -1 when there is none.
  public static long unbrokenEpoch(Disk disk, Path directory) throws IOException {
    Content note = read(disk, directory);
    if (note == null || isCopy(disk, directory)) {
      return -1;
    }
    return note.synced() || isCached(disk, directory, note) ? note.brokerEpoch() : -1;
  }

  /// Whether the directory is a copy of one that was in use. The original may have gone on to
  /// acknowledge records under the same broker epoch.
  public static boolean isCopy(Disk disk, Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    long createdMs = createdMs(disk, directory);
    if (createdMs <= 0 || CleanShutdown.isMarked(disk, directory) || !disk.exists(file)) {
      return false;
    }
    Matcher noted = CREATED.matcher(new String(disk.read(file), StandardCharsets.UTF_8));
    return noted.find()
        && (Long.parseLong(noted.group(1)) != createdMs || isRestoredInPlace(disk, directory));
  }

  /// A restore over the existing files keeps `meta.properties`. It gives a file that was replaced
  /// after the snapshot a modification time before its creation. The next note supersedes that
  /// evidence.
  private static boolean isRestoredInPlace(Disk disk, Path directory) throws IOException {
    long notedMs = disk.lastModifiedMs(directory.resolve(NAME));
    for (String name : OFTEN_REPLACED) {
      Path file = directory.resolve(name);
      if (disk.exists(file)
          && disk.createdMs(file)
              > Math.max(notedMs, disk.lastModifiedMs(file)) + FILE_TIME_TOLERANCE_MS) {
        return true;
      }
    }
    return false;
  }

  private static long createdMs(Disk disk, Path directory) throws IOException {
    Path identity = directory.resolve("meta.properties");
    return disk.exists(identity) ? disk.createdMs(identity) : 0;
  }

  /// Null when there is none, or none that can be understood.
  public static @Nullable Content read(Disk disk, Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    if (!disk.exists(file)) {
      return null;
    }
    String text = new String(disk.read(file), StandardCharsets.UTF_8);
    Matcher boot = BOOT.matcher(text);
    if (!boot.find()) {
      return null;
    }
    Matcher epoch = EPOCH.matcher(text);
    boolean registered = epoch.find();
    Set<String> volumes =
        VOLUME.matcher(text).results().map(line -> line.group(1)).collect(Collectors.toSet());
    return new Content(
        new PageCache(boot.group(1), volumes),
        registered ? Long.parseLong(epoch.group(1)) : -1,
        registered && text.endsWith(SYNCED));
  }

  /// Replaces the note. One of a directory that syncs is durable when this returns; any other is
  /// worthless after a power failure anyway.
  public static void write(Disk disk, Path directory, Content note) throws IOException {
    StringBuilder text = new StringBuilder("boot.id=").append(note.cache().bootId()).append('\n');
    for (String volume : new TreeSet<>(note.cache().volumes())) {
      text.append("volume=").append(volume).append('\n');
    }
    long createdMs = createdMs(disk, directory);
    if (createdMs > 0) {
      text.append("created.ms=").append(createdMs).append('\n');
    }
    if (note.brokerEpoch() >= 0) {
      text.append("broker.epoch=").append(note.brokerEpoch()).append('\n');
    }
    if (note.synced()) {
      text.append(SYNCED);
    }
    byte[] bytes = text.toString().getBytes(StandardCharsets.UTF_8);
    if (note.synced()) {
      disk.replace(directory.resolve(NAME), bytes);
      return;
    }
    DiskFile file = disk.open(directory.resolve(NAME));
    try {
      file.truncate(0);
      file.write(ByteBuffer.wrap(bytes), 0);
    } finally {
      file.release();
    }
  }

  /// Takes the note away; durable when this returns.
  public static void remove(Disk disk, Path directory) throws IOException {
    if (disk.exists(directory.resolve(NAME))) {
      disk.delete(directory.resolve(NAME));
      disk.syncDirectory(directory);
    }
  }
}
