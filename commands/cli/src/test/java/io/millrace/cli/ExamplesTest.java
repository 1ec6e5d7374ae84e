package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.Examples;
import io.millrace.toolkit.Console;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// Examples that are wrong would be worse than none: each is parsed by the command that shows it.
class ExamplesTest {
  private final Console console = CommandRun.silentConsole();

  @Test
  void everyCommandHasExamplesThatItTakes() {
    List<String> without = new ArrayList<>();
    check(CommandLines.commandLine(console, ""), without);

    assertThat(without).isEmpty();
  }

  private void check(CommandLine line, List<String> without) {
    for (CommandLine command : line.getSubcommands().values()) {
      var spec = command.getCommandSpec();
      if (spec.usageMessage().hidden()) {
        continue;
      }
      if (!spec.usageMessage().footerHeading().contains("Examples")) {
        List<String> examples = Examples.of(spec.qualifiedName());
        if (examples.isEmpty()) {
          without.add(spec.qualifiedName());
        }
        examples.forEach(this::parse);
      }
      check(command, without);
    }
  }

  private void parse(String example) {
    String words = example.replaceFirst(" +#.*| > .*", "");
    String[] arguments = words.substring("millrace ".length()).split(" ");
    CommandLines.commandLine(console, arguments[0]).parseArgs(arguments);
  }

  @Test
  void helpEndsWithThem() {
    assertThat(CommandRun.of("topic", "trim", "--help").out())
        .contains("\nExamples:\n  millrace topic trim orders --to-time -7d");
  }
}
