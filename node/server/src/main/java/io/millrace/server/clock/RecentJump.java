package io.millrace.server.clock;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.millrace.runtime.Disk;
import io.millrace.runtime.Workers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The last large step of a node's accepted time. A clock that is ahead looks like a long downtime,
/// so both count. It is stored, since the next start sees no step any more. Thread-safe.
public final class RecentJump {
  static final long DAY_MS = 86_400_000;

  private static final Logger LOG = LoggerFactory.getLogger(RecentJump.class);
  private static final String FILE = ".millrace_clock_jump";

  private record Jump(long fromMs, long toMs) {}

  private final Disk disk;
  private final Workers workers;
  private final Path file;
  private volatile Jump last = new Jump(0, 0);

  /// Blocks.
  public RecentJump(Disk disk, Workers workers, Path directory) throws IOException {
    this.disk = disk;
    this.workers = workers;
    this.file = directory.resolve(FILE);
    if (disk.exists(file)) {
      String[] times = new String(disk.read(file), US_ASCII).strip().split("/", 2);
      try {
        last = new Jump(parse(times[0]), parse(times[times.length - 1]));
      } catch (DateTimeParseException e) {
        LOG.warn("{} is damaged, and is ignored: {}", file, e.getMessage());
      }
    }
  }

  private static long parse(String time) {
    return Instant.parse(time).toEpochMilli();
  }

  /// The length of the jump for a day after it, and otherwise 0. A correction ends it too.
  long lengthMs(long nowMs) {
    Jump jump = last;
    long sinceMs = nowMs - jump.toMs;
    // The accepted time may lag behind the reading that was accepted, but never by a day.
    return Math.abs(sinceMs) < DAY_MS ? jump.toMs - jump.fromMs : 0;
  }

  /// Called before the new time is used. One thread at a time.
  void onStep(long fromMs, long toMs) {
    if (toMs - fromMs <= DAY_MS) {
      return;
    }
    last = new Jump(fromMs, toMs);
    LOG.warn(
        "The time has advanced by {} days, to {}. If the clock is wrong, correct it within a day:"
            + " until then, expired records go to the trash, and no group offsets expire early",
        Duration.ofMillis(toMs - fromMs).toDays(),
        Instant.ofEpochMilli(toMs));
    workers.execute(this::store);
  }

  private void store() {
    Jump jump = last;
    String interval = Instant.ofEpochMilli(jump.fromMs) + "/" + Instant.ofEpochMilli(jump.toMs);
    try {
      disk.replace(file, (interval + "\n").getBytes(US_ASCII));
    } catch (IOException e) {
      LOG.warn("{} cannot be written, so a restart forgets the jump: {}", file, e.getMessage());
    }
  }
}
