package io.millrace.connect.worker;

import io.millrace.admin.text.ShellWords;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.OwnerFile;
import io.millrace.toolkit.Progress;
import io.millrace.toolkit.process.BackgroundProcess;
import io.millrace.toolkit.process.Launcher;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/// Runs `millrace connect start` as a process that outlives this command.
public final class BackgroundWorker {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(10);

  private BackgroundWorker() {}

  /// Starts a worker with the default plug-ins on a free loopback port, and waits until it is
  /// ready.
  public static void start(
      Console console, WorkerDirectory directory, Map<String, String> connection)
      throws IOException, InterruptedException {
    OwnerFile.createDirectories(directory.path());
    Path clientFile = directory.path().resolve("background-client.properties");
    var properties = new Properties();
    properties.putAll(connection);
    var text = new StringWriter();
    properties.store(text, null);
    OwnerFile.write(clientFile, text.toString());
    try (var _ =
        Progress.show(console, () -> "starting a Connect worker, see " + directory.log())) {
      List<String> command =
          Launcher.millrace(
              List.of(
                  "connect",
                  "start",
                  "--dir",
                  directory.path().toString(),
                  "--listener",
                  "127.0.0.1:0",
                  "-b",
                  properties.getProperty("bootstrap.servers"),
                  "--command-config",
                  clientFile.toString()));
      BackgroundProcess worker =
          new Launcher("the Connect worker", command, directory.log()).detached().start();
      try {
        worker.awaitReady(START_TIMEOUT, () -> directory.running().isPresent());
      } catch (CommandFailure e) {
        worker.process().signal("TERM");
        throw e;
      }
      console.note(
          "Started a Connect worker in the background, pid "
              + worker.process().pid()
              + ". It ends at a reboot, unlike systemd/millrace-connect.service. Stop it with: millrace connect stop --dir "
              + ShellWords.word(directory.path().toString()));
    } finally {
      Files.deleteIfExists(clientFile);
    }
  }
}
