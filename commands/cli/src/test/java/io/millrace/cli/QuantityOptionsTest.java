package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.toolkit.Console;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

class QuantityOptionsTest {
  private final Console console = CommandRun.silentConsole();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          size --messages-per-second 1M | --local-hours | 1d | 24.0
          size --messages-per-second 1,000,000 | --message-bytes | 1KB | 1000.0
          topic list | --timeout | 2m | 120
          health | --wait | 1h | 3600
          consume t | --idle-timeout | 500ms | 0.5
          consume t | --max-messages | 10k | 10000
          partition balance | --throttle | 50MB/s | 50000000
          partition reassign t | --replicas | 1,100 | [1, 100]
          group reset-offsets g | --shift-by | -1k | -1000
          link create l | --lease-ms | 15s | 15000
          """)
  void anOptionConvertsToItsUnit(String command, String option, String text, String expected) {
    String[] words = String.join(" ", command, option, text).split(" ");
    CommandLine parsed =
        CommandLines.commandLine(console, words[0]).parseArgs(words).asCommandLineList().getLast();
    assertThat(parsed.getCommandSpec().findOption(option).<Object>getValue()).hasToString(expected);
  }

  @ParameterizedTest
  @CsvSource({"1.5, whole number", "1.000, whole number", "3G, out of range", "1d, for example"})
  void anIntegerIsNeverRounded(String text, String reason) {
    CommandRun run = CommandRun.of("size", "--messages-per-second=1", "--disks", text);
    assertThat(run.status()).isEqualTo(2);
    assertThat(run.err()).contains("--disks", text, reason);
  }

  @Test
  void everyNumberWithAUnitInItsNameHasOneInItsLabel() {
    assertThat(options(CommandLines.commandLine(console, "")))
        .filteredOn(it -> it.type() != String.class && it.arity().max() > 0)
        .filteredOn(it ->
            it.longestName()
                .matches(".*-(ms|seconds?|minutes|hours|days|timeout|bytes|[mgt]b|percent)"))
        .isNotEmpty()
        .allSatisfy(it -> assertThat(it.converters()).hasSize(1));
  }

  private static Stream<OptionSpec> options(CommandLine command) {
    return Stream.concat(
        command.getCommandSpec().options().stream(),
        command.getSubcommands().values().stream().flatMap(QuantityOptionsTest::options));
  }
}
