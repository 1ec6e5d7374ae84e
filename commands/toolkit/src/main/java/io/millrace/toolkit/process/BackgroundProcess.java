package io.millrace.toolkit.process;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Poll;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A process that a [Launcher] has started, possibly in an earlier command.
public record BackgroundProcess(String name, OsProcess process, Path log) {
  private static final int TAIL_LINES = 15;
  private static final int TAIL_BYTES = 64 * 1024;

  /// Fails if the process exits, or the time passes, before the condition holds.
  public void awaitReady(Duration timeout, Poll.Condition ready)
      throws IOException, InterruptedException {
    if (!Poll.until(timeout, () -> !process.isAlive() || ready.holds())) {
      throw failure("did not start within " + timeout.toSeconds() + " s");
    }
    if (!process.isAlive() && !ready.holds()) {
      throw failure("did not start");
    }
  }

  /// An error that quotes the end of the log, without stack frames.
  public CommandFailure failure(String problem) {
    var details = new StringBuilder("its output: " + log);
    tail().forEach(line -> details.append("\n  | ").append(line));
    return CommandFailure.failed(name + " " + problem, details.toString());
  }

  public List<String> tail() {
    try (InputStream in = Files.newInputStream(log)) {
      in.skipNBytes(Math.max(0, Files.size(log) - TAIL_BYTES));
      List<String> lines =
          new String(in.readNBytes(TAIL_BYTES), StandardCharsets.UTF_8)
              .lines()
              .filter(line -> !line.startsWith("\t"))
              .toList();
      return lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size());
    } catch (IOException _) {
      return List.of();
    }
  }
}
