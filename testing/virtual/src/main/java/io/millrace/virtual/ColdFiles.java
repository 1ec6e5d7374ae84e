package io.millrace.virtual;

import io.millrace.runtime.DiskMonitor.NotCachedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Files that are not in the page cache. The first read that requires cached data starts one load
/// for all of them. Other reads are as fast as usual.
final class ColdFiles {
  private final Scheduler scheduler;
  private final List<Path> files;
  private final long loadNanos;
  private final List<Runnable> waiting = new ArrayList<>();
  private boolean loaded;

  ColdFiles(Scheduler scheduler, List<Path> files, long loadNanos) {
    this.scheduler = scheduler;
    this.files = List.copyOf(files);
    this.loadNanos = loadNanos;
  }

  void requireCached(Path file) throws NotCachedException {
    if (!loaded && files.contains(file) && scheduler.current() instanceof VirtualLoop loop) {
      throw new NotCachedException(then -> load(loop.node(), then));
    }
  }

  private void load(VirtualNode node, Runnable then) {
    if (waiting.isEmpty()) {
      scheduler.at(scheduler.now() + loadNanos, null, "cold read", this::finish);
    }
    waiting.add(() -> node.workers().execute(then));
  }

  private void finish() {
    loaded = true;
    waiting.forEach(Runnable::run);
    waiting.clear();
  }
}
