package io.millrace.cli.init;

import io.millrace.cli.command.JsonOption;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// A `cert` command that rewrites files in the directory of a secure cluster.
@Command(mixinStandardHelpOptions = true)
abstract class FolderCommand implements Callable<Integer> {
  final Console console;

  @Option(
      names = {"-d", "--dir"},
      paramLabel = "DIR",
      description = "The directory of `cluster init` (default: ./prod).")
  Path directory = Path.of("prod");

  @Mixin JsonOption json = new JsonOption();

  FolderCommand(Console console) {
    this.console = console;
  }

  /// @param instructions what the user must do with the files
  record Result(List<Path> files, String instructions) {}

  abstract Result run(ClusterFolder folder, Plan plan) throws IOException;

  @Override
  public final Integer call() {
    var folder = new ClusterFolder(directory);
    try {
      Plan plan = folder.hasPlan() ? folder.storedPlan() : null;
      if (plan == null || !plan.options().secure()) {
        throw CommandFailure.usage(
            "there is no secure cluster in " + directory, "name the --dir of its `cluster init`");
      }
      Result result = run(folder, plan);
      folder.completeAdmin(plan);
      List<String> files = result.files().stream().map(Path::toString).toList();
      if (json.wanted()) {
        console.json(Json.object("written", files));
      } else {
        files.forEach(file -> console.line(file + "  written"));
      }
      console.flush();
      console.note(result.instructions());
      return ExitCode.OK;
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.FAILED, "cannot write the cluster's files in " + directory + ": " + e, "", e);
    }
  }

  static String installation(Plan plan) {
    return """
    Install the .pem files of each host's folder on that host. The node reloads them:
      sudo install -o millrace -m 600 FOLDER/*.pem %s
    """
        .formatted(plan.options().configDir());
  }
}
