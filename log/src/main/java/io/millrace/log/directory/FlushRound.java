package io.millrace.log.directory;

import io.millrace.log.directory.LogDirectories.Entry;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Flushes logs of one directory in the background, on one worker at a time. Used once.
final class FlushRound {

  private final World world;
  private final LogDirectories owner;
  private final LogDirectory directory;
  private final boolean full;
  private final List<Entry> missed = new ArrayList<>();

  FlushRound(World world, LogDirectories owner, LogDirectory directory, boolean full) {
    this.world = world;
    this.owner = owner;
    this.directory = directory;
    this.full = full;
  }

  /// Any thread.
  ///
  /// @param done gets the logs that are neither flushed nor gone
  void begin(List<Entry> logs, Consumer<List<Entry>> done) {
    world
        .workers()
        .execute(
            new LogRound<>(
                    world.workers(), world.clock(), logs, this::flush, () -> done.accept(missed))
                ::run);
  }

  private void flush(Entry entry) {
    try {
      if (FlushQueue.flush(entry, full)) {
        return;
      }
    } catch (IOException e) {
      owner.fail(directory, e);
    }
    missed.add(entry);
  }
}
