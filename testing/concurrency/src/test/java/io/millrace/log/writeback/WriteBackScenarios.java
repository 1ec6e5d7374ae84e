package io.millrace.log.writeback;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrency.Explores;
import io.millrace.concurrency.FakeFiles;
import io.millrace.concurrency.Threads;
import io.millrace.runtime.DiskFile;
import java.nio.file.Path;

/// Loops report appends while a directory's thread writes them back.
public final class WriteBackScenarios {
  private WriteBackScenarios() {}

  @Explores(Backlog.class)
  public static void everyRangeIsWrittenBack() {
    Threads threads = new Threads();
    var backlog = new Backlog(Path.of("/"), () -> 1 << 20, threads::newLoop, threads);
    DiskFile file = FakeFiles.reporting(_ -> {});
    threads.run(() -> backlog.add(file, 0, 10), () -> backlog.add(file, 10, 20));
    threads.run(backlog::wake);
    assertThat(backlog.bytes()).isZero();
  }
}
