package io.millrace.cli.completion;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace completion`.
@Command(
    name = "completion",
    mixinStandardHelpOptions = true,
    description = "Print a shell completion script.")
public final class CompletionCommand implements Callable<Integer> {
  /// picocli's script serves both shells, but zsh needs its own completion system first.
  private static final String ZSH_FIRST =
      "autoload -U +X compinit && compinit -u\nautoload -U +X bashcompinit && bashcompinit\n";

  private final Console console;
  private final Supplier<CommandLine> commands;

  @Parameters(paramLabel = "SHELL", description = "bash, zsh or fish.")
  String shell = "";

  /// @param commands makes the whole command line
  public CompletionCommand(Console console, Supplier<CommandLine> commands) {
    this.console = console;
    this.commands = commands;
  }

  @Override
  public Integer call() {
    String script =
        switch (shell) {
          case "bash" -> AutoComplete.bash("millrace", commands.get());
          case "zsh" -> ZSH_FIRST + AutoComplete.bash("millrace", commands.get());
          case "fish" -> FishCompletion.of(commands.get());
          default ->
              throw CommandFailure.usage(
                  "there is no completion for " + shell, "supported shells: bash, zsh and fish");
        };
    console.out().print(script);
    return ExitCode.OK;
  }
}
