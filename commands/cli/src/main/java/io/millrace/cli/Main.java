package io.millrace.cli;

import io.millrace.admin.text.InvalidInput;
import io.millrace.cli.command.Arguments;
import io.millrace.cli.command.OutputType;
import io.millrace.cli.command.Version;
import io.millrace.cli.node.AotTrainCommand;
import io.millrace.cli.node.PlainStart;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.input.JaasFile;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/// The entry point: runs a command line, and turns what came of it into an exit status.
///
/// This class must not load picocli: its 250 classes are too old for the AOT cache and cost more
/// than the rest of a node's start together. A node's plain command line and `--version` do without
/// ([PlainStart]). So does the training run, because every start loads the classes that it has
/// used. Everything else goes to [CommandLines].
public final class Main {
  private Main() {}

  public static void main(String[] args) {
    Console console = Console.system();
    if (System.getProperty("java.security.auth.login.config") instanceof String file) {
      JaasFile.install(file);
    }
    int status;
    try {
      Arguments.requireDecoded(args);
      status = run(console, args);
    } catch (CommandFailure failure) {
      status = failed(console, failure);
    }
    // A reader such as `head` may close its pipe early, but a truncated file is a failure.
    if (console.out().checkError() && OutputType.ofStdout() == OutputType.FILE) {
      console.failure(
          CommandFailure.failed(
              "cannot write to standard output: the output is incomplete",
              "check the free space and the quota of its file system"));
      status = status == ExitCode.OK ? ExitCode.FAILED : status;
    }
    console.flush();
    System.exit(status);
  }

  /// Runs one command line.
  ///
  /// @return one of [ExitCode]
  public static int run(Console console, String... args) {
    try {
      if (args.length == 1 && (args[0].equals("--version") || args[0].equals("-V"))) {
        Version.lines().forEach(console::line);
        return ExitCode.OK;
      }
      if (args.length == 2 && args[0].equals("aot-train")) {
        return call(console, new AotTrainCommand(console, Main.class, Path.of(args[1])));
      }
      @Nullable Callable<Integer> plain = PlainStart.of(console, args);
      return plain == null ? CommandLines.run(console, args) : call(console, plain);
    } finally {
      console.flush();
    }
  }

  private static int call(Console console, Callable<Integer> command) {
    try {
      return command.call();
    } catch (Exception e) {
      return failed(console, e);
    }
  }

  /// Says what went wrong, and what to do about it.
  static int failed(Console console, Exception thrown) {
    console.out().flush();
    if (thrown instanceof InvalidInput input) {
      return failed(
          console, CommandFailure.usage(String.valueOf(input.getMessage()), input.remedy()));
    }
    if (thrown instanceof CommandFailure failure) {
      console.failure(failure);
      return failure.exitCode();
    }
    console.note("millrace: unexpected failure; please report it with the output below");
    thrown.printStackTrace(console.err());
    return ExitCode.FAILED;
  }
}
