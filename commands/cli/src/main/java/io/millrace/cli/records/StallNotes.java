package io.millrace.cli.records;

import io.millrace.cli.client.ClientWarnings;
import io.millrace.cli.client.ClientWarnings.Warning;
import io.millrace.toolkit.TerminalText;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Tells the user within seconds why nothing moves: Kafka's clients retry silently.
final class StallNotes implements AutoCloseable {
  private static final long LOOK_MS = 250;
  private static final long PATIENCE_NS = TimeUnit.MILLISECONDS.toNanos(1_500);
  private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(3);

  private final Consumer<String> tell;
  private final ClientWarnings warnings;
  private final BooleanSupplier waiting;
  private final LongSupplier count;
  private final boolean tellsSilence;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread = new Thread(this::run, "stall-notes");

  private StallNotes(
      Consumer<String> tell,
      ClientWarnings warnings,
      BooleanSupplier waiting,
      LongSupplier count,
      boolean tellsSilence) {
    this.tell = tell;
    this.warnings = warnings;
    this.waiting = waiting;
    this.count = count;
    this.tellsSilence = tellsSilence;
    thread.setDaemon(true);
  }

  /// @param tell prints a line
  /// @param waiting whether the command waits for the cluster
  /// @param count grows while things move
  /// @param tellsSilence whether an answer must come; false where there may be nothing to read
  static StallNotes of(
      Consumer<String> tell,
      ClientWarnings warnings,
      BooleanSupplier waiting,
      LongSupplier count,
      boolean tellsSilence) {
    var notes = new StallNotes(tell, warnings, waiting, count, tellsSilence);
    notes.thread.start();
    return notes;
  }

  private void run() {
    long movedNs = System.nanoTime();
    long before = 0;
    @Nullable Errors told = Errors.NONE;
    try {
      while (!closed.await(LOOK_MS, TimeUnit.MILLISECONDS)) {
        long now = count.getAsLong();
        if (now != before || !waiting.getAsBoolean()) {
          movedNs = System.nanoTime();
          told = now != before ? Errors.NONE : told;
          before = now;
        } else if (System.nanoTime() - movedNs > PATIENCE_NS) {
          Warning warning = warnings.since(movedNs);
          if (warning == null && tellsSilence && System.nanoTime() - movedNs > SILENCE_NS) {
            warning = warnings.silence();
          }
          // A topic that is being created is unknown for a while; [Destinations] looks after it.
          boolean created = warning != null && warning.error() == Errors.UNKNOWN_TOPIC_OR_PARTITION;
          if (warning != null && !created && warning.error() != told) {
            told = warning.error();
            tell.accept("millrace: waiting: " + TerminalText.visible(warning.text()));
          }
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    closed.countDown();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
