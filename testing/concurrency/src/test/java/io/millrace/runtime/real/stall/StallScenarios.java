package io.millrace.runtime.real.stall;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrency.Explores;
import io.millrace.concurrency.Threads;
import io.millrace.runtime.DiskMonitor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/// A hanging disk call returns at any moment of its abandonment.
public final class StallScenarios {
  private StallScenarios() {}

  @Explores({Device.class, LoopCall.class})
  public static void aRollbackRunsBetweenTheLateWriteAndTheNextCall() {
    var watchdog = new Watchdog();
    watchdog.close();
    var device = new Device(Path.of("data"), new DiskMonitor.Owner() {}, watchdog, () -> {});
    List<String> calls = new CopyOnWriteArrayList<>();
    var started = new CompletableFuture<Long>();
    var write = new LoopCall();
    write.prepare(
        device,
        CallKind.WRITE,
        () -> started.complete(write.sequence()) && calls.add("write"),
        false);
    boolean[] completed = new boolean[1];

    new Threads()
        .run(
            () -> completed[0] = write.execute(watchdog),
            () -> {
              if (write.abandon(started.join())) {
                rollBackAndContinue(device, calls);
              }
            });

    assertThat(calls)
        .isEqualTo(completed[0] ? List.of("write") : List.of("write", "rollback", "next"));
    assertThat(device.isBlocked()).isFalse();
  }

  private static void rollBackAndContinue(Device device, List<String> calls) {
    DiskAction.Command rollback = () -> calls.add("rollback");
    try {
      if (!device.defer(rollback)) {
        rollback.execute();
      }
      device.run(CallKind.WRITE, device.directory(), () -> calls.add("next"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
