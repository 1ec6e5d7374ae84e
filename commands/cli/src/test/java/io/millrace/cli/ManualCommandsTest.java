package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.command.SimCommand;
import io.millrace.toolkit.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// Each command in the manual exists with its options, or is marked as another product's.
class ManualCommandsTest {
  private static final Path ROOT = Path.of("../..");
  private static final Pattern SPAN = Pattern.compile("`([^`]+)`");
  private static final Pattern CALL =
      Pattern.compile("(?:^|[|(;&] ?|=\\S+ |\\./|bin/)millrace +([^|;&)#]*)");
  private static final Pattern KAFKA_TOOL =
      Pattern.compile("(^|bin/)kafka-[a-z-]+(\\.sh| --|(?<=storage|features) \\w)");

  private static final Console CONSOLE = CommandRun.silentConsole();

  private final CommandLine root = CommandLines.commandLine(CONSOLE, "");

  @Test
  void theManualNamesOnlyCommandsAndOptionsThatExist() throws IOException {
    List<String> problems = new ArrayList<>();
    try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
      for (Path page : Stream.concat(docs, Stream.of(ROOT.resolve("README.md"))).toList()) {
        if (page.toString().endsWith(".md") && !page.getParent().endsWith("decisions")) {
          problems(Files.readString(page)).forEach(it -> problems.add(page + ": " + it));
        }
      }
    }
    assertThat(problems).isEmpty();
  }

  @Test
  void theFileForSeveralNodesPassesTheCheck(@TempDir Path directory) throws IOException {
    String page = Files.readString(ROOT.resolve("docs/operate/configuration.md"));
    String properties =
        page.split("```properties")[1].split("```")[0].replaceAll("\\bh(\\d):", "127.0.0.$1:");
    Path file = Files.writeString(directory.resolve("node.properties"), properties);

    CommandRun check =
        CommandRun.of(
            "start",
            "-c",
            file.toString(),
            "--check",
            "--set",
            "log.dirs=" + directory.resolve("data"),
            "--no-initial-controllers",
            "--cluster-id",
            CommandRun.of("random-uuid").out().strip());

    assertThat(check.status()).as(check.err()).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "`millrace topics list`",
        "`millrace topic erase orders`",
        "`topic create --shards 3`",
        "```\nmillrace topic create orders \\\n  --shards 3\n```",
        "Run `kafka-storage random-uuid`."
      })
  void findsAMistake(String page) {
    assertThat(problems(page)).hasSize(1);
  }

  private List<String> problems(String page) {
    List<String> problems = new ArrayList<>();
    boolean inBlock = false;
    for (String line : page.replaceAll(" *\\\\\n *", " ").split("\n")) {
      inBlock ^= line.strip().startsWith("```");
      List<String> snippets =
          inBlock
              ? List.of(line.strip().replaceFirst("  +\\w.*", ""))
              : SPAN.matcher(line).results().map(it -> withProgram(it.group(1))).toList();
      for (String snippet : snippets) {
        CALL.matcher(snippet.replaceAll("'[^']*'|\"[^\"]*\"", "TEXT"))
            .results()
            .filter(call -> !exists(call.group(1).strip().split(" +")))
            .forEach(_ -> problems.add(snippet));
        if (KAFKA_TOOL.matcher(snippet).find() && !line.contains("Kafka's")) {
          problems.add("not marked as Kafka's: " + snippet);
        }
      }
    }
    return problems;
  }

  /// Prose omits the program's name, as in `topic create`.
  private String withProgram(String span) {
    return root.getSubcommands().containsKey(span.split(" ", 2)[0]) ? "millrace " + span : span;
  }

  private boolean exists(String[] words) {
    CommandSpec command = root.getCommandSpec();
    boolean inOptions = false;
    for (String word : words) {
      if (word.matches("--?[a-zA-Z].*")) {
        inOptions = true;
        String option = word.startsWith("--") ? word.split("[=\\[]")[0] : word.substring(0, 2);
        if (!command.optionsMap().containsKey(option)
            && !command.negatedOptionsMap().containsKey(option)) {
          return false;
        }
      } else if (command.subcommands().containsKey(word)) {
        command = tool(word, command.subcommands().get(word).getCommandSpec());
      } else if (!inOptions
          && !command.subcommands().isEmpty()
          && command.positionalParameters().isEmpty()
          && word.matches("[a-z-]+")) {
        return word.equals("aot-cache"); // The launcher implements it.
      }
    }
    return true;
  }

  /// `sim` and `bench` pass their arguments to a second JVM.
  private static CommandSpec tool(String name, CommandSpec command) {
    return switch (name) {
      case "sim" -> CommandSpec.forAnnotatedObject(new SimCommand(CONSOLE));
      case "bench" -> CommandSpec.forAnnotatedObject(io.millrace.benchmark.Main.class);
      default -> command;
    };
  }
}
