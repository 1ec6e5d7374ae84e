package io.millrace.cli.completion;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The completions of a command line in fish's words: one `complete` for each command and option,
/// under the condition that the words before it were typed.
final class FishCompletion {
  private final StringBuilder script = new StringBuilder();

  private FishCompletion() {}

  static String of(CommandLine root) {
    var completion = new FishCompletion();
    completion.script.append(
        """
        # True where the commands typed so far are exactly these; options do not count.
        function __millrace_at
          set -l typed
          for word in (commandline -opc)[2..-1]
            string match -q -- '-*' $word; and break
            set -a typed $word
          end
          test (count $typed) -ge (count $argv); and test "$typed[1..$(count $argv)]" = "$argv"
        end
        """);
    completion.add(root, List.of());
    return completion.script.toString();
  }

  private void add(CommandLine line, List<String> words) {
    CommandSpec spec = line.getCommandSpec();
    Map<String, CommandLine> below = new LinkedHashMap<>(line.getSubcommands());
    below.values().removeIf(command -> command.getCommandSpec().usageMessage().hidden());
    String at = condition(words);
    if (!below.isEmpty()) {
      String fresh =
          at + "; and not __fish_seen_subcommand_from " + String.join(" ", below.keySet());
      below.forEach((name, command) ->
          add(
              fresh,
              "-f -a " + name,
              first(command.getCommandSpec().usageMessage().description())));
    }
    for (OptionSpec option : spec.options()) {
      if (!option.hidden()) {
        var names = new StringBuilder();
        for (String name : option.names()) {
          names
              .append(name.startsWith("--") ? " -l " : " -s ")
              .append(name.replaceFirst("^-+", ""));
        }
        boolean valued = option.arity().max() > 0;
        add(at, names.substring(1) + (valued ? " -r" : ""), first(option.description()));
      }
    }
    below.forEach((name, command) -> {
      List<String> deeper = new ArrayList<>(words);
      deeper.add(name);
      add(command, deeper);
    });
  }

  private static String condition(List<String> words) {
    return words.isEmpty() ? "true" : "__millrace_at " + String.join(" ", words);
  }

  private void add(String condition, String what, String description) {
    script
        .append("complete -c millrace -n '")
        .append(condition)
        .append("' ")
        .append(what)
        .append(" -d ")
        .append(quoted(description))
        .append('\n');
  }

  private static String first(String[] lines) {
    return lines.length == 0 ? "" : lines[0].replace("%n", " ").replace("%%", "%");
  }

  private static String quoted(String text) {
    return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }
}
