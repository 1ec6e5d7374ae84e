package io.millrace.acceptance.commands;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.MetadataBarrier;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.PreferredLeaders;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the commands of `docs/start/tutorial.md` and `docs/design.md`, and checks the output that
/// they show. Only the ports and the directory are replaced.
@OnlyMillrace
class TutorialTest {
  private static final Pattern STEP = Pattern.compile("(?m)^\\$ (.+)\n((?:[^$`\n].*\n)*)");
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?:printf '(?<input>[^']*)' \\| )?millrace (?<words>[\\w ./:={},%-]+?)(?: +# exits with (?<status>\\d))?");
  private static final String EXPORT = "export MILLRACE_BOOTSTRAP=";

  private final Path directory = Suite.scratchDirectory("tutorial");
  private final List<Integer> ports = consecutivePorts();

  @AfterEach
  void stop() {
    Commands.run(List.of("cluster", "stop", "--dir", directory.toString(), "--wipe"));
    Suite.delete(directory);
  }

  @ParameterizedTest
  @ValueSource(strings = {"start/tutorial.md", "design.md"})
  void eachCommandPrintsWhatThePageShows(String path) throws IOException {
    String page =
        Files.readString(Suite.basedir().resolve("../../docs/" + path))
            .replace("19092", ports.getFirst().toString())
            .replace("1939{id}", "0");
    List<MatchResult> steps = STEP.matcher(page).results().toList();
    assertThat(steps).hasSizeGreaterThan(1);
    String export = steps.getFirst().group(1);
    assertThat(export).startsWith(EXPORT);

    var outputs = new SoftAssertions();
    try (var commands = new Commands(export.substring(EXPORT.length()))) {
      for (MatchResult step : steps.subList(1, steps.size())) {
        Program.Ended ended = run(commands, step.group(1));
        outputs
            .assertThat(ended.out() + ended.err())
            .as(step.group(1))
            .containsPattern(pattern(step.group(2)));
        if (step.group(1).contains("cluster restart")) {
          awaitLeaders(export.substring(EXPORT.length()));
        }
        MetadataBarrier.await(ports);
      }
    }
    outputs.assertAll();
  }

  /// A reader types the next commands later than the coordinators need to move back and load.
  private static void awaitLeaders(String bootstrap) {
    try (Clients clients = new Clients(bootstrap)) {
      PreferredLeaders.await(clients.admin());
      Clients.get(clients.admin().listConsumerGroupOffsets("billing").all());
    }
  }

  private Program.Ended run(Commands commands, String line) {
    Matcher command = COMMAND.matcher(line);
    assertThat(command.matches()).as("this test can parse: %s", line).isTrue();
    String input = command.group("input");
    String status = command.group("status");
    List<String> words =
        Stream.of(command.group("words").split(" +"))
            .map(word ->
                word.replaceFirst(
                    "^(tutorial|design)(?=/|$)", Matcher.quoteReplacement(directory.toString())))
            .toList();
    Program.Ended ended = commands.run(words, input == null ? "" : input.translateEscapes());
    assertThat(ended.exitCode())
        .as("%s: %s", line, ended)
        .isEqualTo(status == null ? 0 : Integer.parseInt(status));
    return ended;
  }

  /// Ignores the width of white space, and lets `…` match any text.
  private static String pattern(String shown) {
    return Stream.of(shown.strip().split("\\s+"))
        .map(word -> word.equals("…") ? "(?s:.*)" : Pattern.quote(word))
        .collect(joining("\\s*"));
  }

  private static List<Integer> consecutivePorts() {
    return Stream.generate(() -> FreePorts.choose(3))
        .filter(chosen -> chosen.getLast() == chosen.getFirst() + 2)
        .findFirst()
        .orElseThrow();
  }
}
