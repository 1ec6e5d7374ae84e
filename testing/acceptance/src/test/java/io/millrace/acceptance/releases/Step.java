package io.millrace.acceptance.releases;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedCollection;
import java.util.TreeSet;

/// One command of `commands.txt` and what scripts may count on in its answer.
///
/// @param line as it stands there, after the `$ `
/// @param answer the lines below it: the exit status, then lines of the output or keys and types of
///   its JSON
record Step(String line, List<String> answer) {
  private static final String PROMPT = "$ ";
  private static final String EXACT = " # exact";
  private static final String PIPE = "' | millrace ";
  private static final ObjectMapper JSON = new ObjectMapper();

  static List<Step> read(Path file) throws IOException {
    List<Step> steps = new ArrayList<>();
    for (String line : Files.readAllLines(file)) {
      if (line.startsWith(PROMPT)) {
        steps.add(new Step(line.substring(PROMPT.length()), new ArrayList<>()));
      } else if (!steps.isEmpty() && !line.isBlank()) {
        steps.getLast().answer.add(line.strip());
      }
    }
    return steps;
  }

  /// The file's text with other answers; what stands before the first command stays.
  static String write(Path file, List<Step> steps) throws IOException {
    String text = Files.readString(file);
    StringBuilder written = new StringBuilder(text.substring(0, text.indexOf(PROMPT)));
    for (Step step : steps) {
      written.append(PROMPT).append(step.line).append('\n');
      step.answer.forEach(line -> written.append("  ").append(line).append('\n'));
    }
    return written.toString();
  }

  /// What `printf` writes into the command.
  String input() {
    int pipe = line.indexOf(PIPE);
    return pipe < 0 ? "" : line.substring("printf '".length(), pipe).replace("\\n", "\n");
  }

  /// The words after `millrace`.
  List<String> words(Map<String, String> places) {
    int end = line.endsWith(EXACT) ? line.length() - EXACT.length() : line.length();
    String command = line.substring(line.indexOf("millrace ") + "millrace ".length(), end);
    for (Map.Entry<String, String> place : places.entrySet()) {
      command = command.replace(place.getKey(), place.getValue());
    }
    return List.of(command.split(" ", -1));
  }

  /// The same command with what it has answered now.
  Step answered(int status, String out) {
    List<String> lines = new ArrayList<>(List.of("exit " + status));
    if (line.endsWith(EXACT)) {
      out.lines().map(text -> "| " + text).map(String::strip).forEach(lines::add);
    } else if (line.contains("--json")) {
      lines.addAll(shape(out));
    }
    return new Step(line, lines);
  }

  /// The keys of all objects with the types of their values.
  private static SequencedCollection<String> shape(String out) {
    TreeSet<String> shape = new TreeSet<>();
    try (var values = JSON.readerFor(JsonNode.class).<JsonNode>readValues(out)) {
      values.forEachRemaining(value -> describe("", value, shape));
    } catch (IOException e) {
      throw new AssertionError("not JSON: " + out, e);
    }
    return shape;
  }

  private static void describe(String path, JsonNode value, TreeSet<String> shape) {
    if (value.isObject()) {
      value
          .properties()
          .forEach(field ->
              describe(
                  path.isEmpty() ? field.getKey() : path + "." + field.getKey(),
                  field.getValue(),
                  shape));
    } else if (value.isArray()) {
      value.forEach(element -> describe(path + "[]", element, shape));
    } else if (!value.isNull()) {
      shape.add(path + " " + value.getNodeType().toString().toLowerCase(Locale.ROOT));
    }
  }
}
