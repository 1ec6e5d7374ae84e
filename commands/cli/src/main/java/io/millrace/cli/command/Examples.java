package io.millrace.cli.command;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.UsageMessageSpec;

/// The examples at the end of each `--help`. They lie in the resource `examples.txt`, one a line,
/// and belong to the commands with whose words they begin. It is read only when help is shown.
public final class Examples {
  /// A group such as `millrace topic` shows the first ones of its commands.
  private static final int MOST = 6;

  private Examples() {}

  /// Gives these commands and all below them their examples, unless they bring some of their own.
  public static void addTo(CommandLine line) {
    Map<String, IHelpSectionRenderer> sections = new LinkedHashMap<>(line.getHelpSectionMap());
    sections.put(UsageMessageSpec.SECTION_KEY_FOOTER, Examples::footer);
    line.setHelpSectionMap(sections);
  }

  private static String footer(Help help) {
    String own = help.footer();
    if (help.commandSpec().usageMessage().footerHeading().contains("Examples")) {
      return own;
    }
    List<String> examples = of(help.commandSpec().qualifiedName());
    return examples.isEmpty()
        ? own
        : own + "\nExamples:\n  " + String.join("\n  ", examples) + "\n";
  }

  /// The examples of a command, such as `millrace topic create`.
  public static List<String> of(String command) {
    try (InputStream in =
            Objects.requireNonNull(Examples.class.getResourceAsStream("examples.txt"));
        var lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
      return lines
          .lines()
          .filter(line -> line.equals(command) || line.startsWith(command + " "))
          .limit(MOST)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
