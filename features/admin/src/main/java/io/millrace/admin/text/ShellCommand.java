package io.millrace.admin.text;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// Builds a `millrace` command in which neither the shell nor the option parser interprets a name.
public final class ShellCommand {
  private final String name;
  private final List<String> arguments = new ArrayList<>();
  private final List<String> options = new ArrayList<>();

  /// @param name such as `topic create`
  public ShellCommand(String name, String... arguments) {
    this.name = name;
    this.arguments.addAll(List.of(arguments));
  }

  public ShellCommand arguments(Collection<String> more) {
    arguments.addAll(more);
    return this;
  }

  public ShellCommand flag(String flag) {
    options.add(flag);
    return this;
  }

  public ShellCommand option(String option, Object value) {
    String text = value.toString();
    options.addAll(text.startsWith("-") ? List.of(option + "=" + text) : List.of(option, text));
    return this;
  }

  @Override
  public String toString() {
    Stream<List<String>> parts =
        arguments.stream().anyMatch(word -> word.startsWith("-"))
            ? Stream.of(options, List.of("--"), arguments)
            : Stream.of(arguments, options);
    // The parser replaces @NAME by the contents of that file, and @@NAME by @NAME.
    List<String> words =
        parts.flatMap(List::stream).map(word -> word.startsWith("@") ? "@" + word : word).toList();
    return "millrace " + name + " " + ShellWords.of(words);
  }
}
