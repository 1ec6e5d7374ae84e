package io.millrace.cli.top;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.TerminalText;
import io.millrace.toolkit.client.Failures;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/// The page that lives. Keys and looks arrive on threads of their own, so that keys are obeyed
/// while a broker keeps a look waiting; everything is drawn by the thread that runs this.
final class Live {
  /// After this time a terminal of another size is noticed.
  private static final long BLINK_MS = 1_000;

  private final Screen screen;
  private final String cluster;
  private final Page.Look look;
  private final View view = new View();
  private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
  private @Nullable Figures figures;
  private @Nullable CommandFailure failure;
  private boolean gone;

  Live(Screen screen, String cluster, Page.Look look) {
    this.screen = screen;
    this.cluster = cluster;
    this.look = look;
  }

  /// Until the user quits.
  ///
  /// @param looks asks the cluster
  /// @throws CommandFailure if the first look fails
  int run(Supplier<Figures> looks, long intervalMs) {
    Thread.ofPlatform().daemon().name("top-keys").start(this::readKeys);
    Thread asking =
        Thread.ofPlatform().daemon().name("top-looks").start(() -> look(looks, intervalMs));
    try {
      while (!view.ended() && !gone) {
        draw();
        Runnable event = events.poll(BLINK_MS, TimeUnit.MILLISECONDS);
        while (event != null) {
          event.run();
          event = events.poll();
        }
        if (figures == null && failure != null) {
          throw failure;
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      end(asking);
    }
    return ExitCode.OK;
  }

  /// What it asks is of no use any more, and its client is about to be closed.
  private static void end(Thread asking) {
    asking.interrupt();
    try {
      asking.join(BLINK_MS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void draw() {
    Screen.Size size = screen.size();
    Figures now = figures;
    if (now == null) {
      screen.draw(
          java.util.List.of(Cells.cut("asking " + TerminalText.oneLine(cluster), size.width())));
    } else {
      CommandFailure last = failure;
      screen.draw(
          new Page(size.width(), size.height(), look)
              .lines(cluster, now, view, last == null ? "" : last.message()));
    }
  }

  private void readKeys() {
    while (true) {
      String keys = screen.read();
      if (keys.isEmpty()) {
        events.add(() -> gone = true);
        return;
      }
      events.add(() -> view.type(keys));
    }
  }

  private void look(Supplier<Figures> looks, long intervalMs) {
    try {
      while (true) {
        try {
          Figures seen = looks.get();
          events.add(() -> {
            figures = seen;
            failure = null;
          });
        } catch (CommandFailure | KafkaException e) {
          CommandFailure told = Failures.of(cluster, e);
          events.add(() -> failure = told);
        }
        TimeUnit.MILLISECONDS.sleep(intervalMs);
      }
    } catch (InterruptedException _) {
      // The end.
    }
  }
}
