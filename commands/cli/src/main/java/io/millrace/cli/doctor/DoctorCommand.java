package io.millrace.cli.doctor;

import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.runtime.Disk;
import io.millrace.runtime.real.LocalFiles;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Progress;
import io.millrace.toolkit.doctor.DirectoryHold;
import io.millrace.toolkit.doctor.Examination;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace doctor`.
@Command(
    name = "doctor",
    mixinStandardHelpOptions = true,
    description = {
      "Check the log directories of a stopped Kafka or Millrace node, and predict its next"
          + " start.",
      "Verifies the checksum of every batch; writes nothing.",
      "Exit status: 0 intact, or recovered by the next start; 1 corruption, a start that"
          + " would fail, or a running node."
    })
public final class DoctorCommand implements Callable<Integer> {
  private final Console console;

  @Parameters(
      arity = "1..*",
      paramLabel = "DIR",
      description = "All directories in log.dirs (and metadata.log.dir) of one node.")
  List<Path> directories = List.of();

  @Option(
      names = {"-p", "--partitions"},
      description = "List every partition.")
  boolean partitions;

  @Mixin JsonOption json = new JsonOption();

  private volatile Path current = Path.of("");

  public DoctorCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException {
    Logging.forCommand(console.err());
    List<Path> paths = directories.stream().map(it -> it.toAbsolutePath().normalize()).toList();
    for (Path path : paths) {
      if (!Files.isDirectory(path)) {
        throw CommandFailure.usage(
            path + " is not a directory",
            "specify the directories in log.dirs of server.properties");
      }
    }
    Disk disk = LocalFiles.disk();
    try (var _ = DirectoryHold.of(paths);
        var _ = Progress.show(console, () -> "reading " + current)) {
      Examination examination = Examination.of(disk, paths, folder -> current = folder);
      if (json.wanted()) {
        console.json(DoctorJson.of(examination));
      } else {
        new DoctorText(console, partitions).print(examination);
      }
      return examination.isSound() ? ExitCode.OK : ExitCode.FAILED;
    }
  }
}
