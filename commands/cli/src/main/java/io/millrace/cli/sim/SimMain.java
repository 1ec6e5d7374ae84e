package io.millrace.cli.sim;

import io.millrace.cli.command.Examples;
import io.millrace.cli.command.Logging;
import io.millrace.cli.command.QuantityOptions;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine;

/// The process behind `millrace sim`.
public final class SimMain {
  /// Loaded by name, so that this module builds without the simulator.
  private static final String COMMAND = "io.millrace.simulation.command.SimCommand";

  private SimMain() {}

  public static void main(String[] args) throws ReflectiveOperationException {
    Console console = Console.system();
    Object command = Class.forName(COMMAND).getConstructor(Console.class).newInstance(console);
    int status = run(console, command, args);
    console.flush();
    System.exit(status);
  }

  /// Runs one command line.
  ///
  /// @return one of [ExitCode]
  static int run(Console console, Object command, String... args) {
    Logging.forSimulation(console.err());
    CommandLine line = new CommandLine(command);
    line.setOut(new PrintWriter(console.out(), true, StandardCharsets.UTF_8));
    line.setErr(new PrintWriter(console.err(), true, StandardCharsets.UTF_8));
    Examples.addTo(line);
    QuantityOptions.addTo(line);
    line.setUsageHelpWidth(100);
    line.setExecutionExceptionHandler((thrown, _, _) -> {
      if (thrown instanceof CommandFailure failure) {
        console.note("millrace: " + failure.message());
        console.note("  " + failure.remedy());
        return failure.exitCode();
      }
      console.note("millrace: the simulator itself failed; please report it with the output below");
      thrown.printStackTrace(console.err());
      return ExitCode.FAILED;
    });
    return line.execute(args);
  }
}
