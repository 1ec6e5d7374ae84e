package io.millrace.acceptance.programs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;

/// Runs `millrace` commands one after the other in one JVM, on the class path of a distribution, so
/// that a command takes milliseconds. Each line of standard input is a command, each line of
/// standard output its answer, both in JSON:
///
///     {"words": ["topic", "list"], "input": ""}
///     {"status": 0, "out": "orders\n", "err": ""}
///
/// The commands of a JSON array run concurrently, and the answer is an array.
public final class ManyCommands {
  private ManyCommands() {}

  public static void main(String[] arguments) throws Exception {
    PrintStream answers = System.out;
    System.setOut(System.err);
    // `Main.run(Console, String...)`; where Console lies depends on the version.
    Method run =
        Arrays.stream(Class.forName("io.millrace.cli.Main").getMethods())
            .filter(method -> method.getName().equals("run"))
            .findFirst()
            .orElseThrow();
    Method to =
        run.getParameterTypes()[0].getMethod(
            "to", InputStream.class, OutputStream.class, OutputStream.class);
    ObjectMapper json = new ObjectMapper();
    BufferedReader commands =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = commands.readLine(); line != null; line = commands.readLine()) {
      JsonNode command = json.readTree(line);
      JsonNode answer = command.isArray() ? runAll(run, to, command) : runOne(run, to, command);
      answers.println(json.writeValueAsString(answer));
      answers.flush();
    }
    System.exit(0);
  }

  private static JsonNode runAll(Method run, Method to, JsonNode commands) throws Exception {
    List<Callable<JsonNode>> tasks = new ArrayList<>();
    commands.forEach(command -> tasks.add(() -> runOne(run, to, command)));
    var answers = JsonNodeFactory.instance.arrayNode();
    try (var threads = Executors.newCachedThreadPool()) {
      for (var answer : threads.invokeAll(tasks)) {
        answers.add(answer.get());
      }
    }
    return answers;
  }

  private static JsonNode runOne(Method run, Method to, JsonNode command) throws Exception {
    List<String> words = new ArrayList<>();
    command.path("words").forEach(word -> words.add(word.asText()));
    byte[] input = command.path("input").asText().getBytes(StandardCharsets.UTF_8);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Object streams = to.invoke(null, new ByteArrayInputStream(input), out, err);
    Object status = run.invoke(null, streams, words.toArray(new String[0]));
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    answer.put("status", (Integer) status);
    answer.put("out", out.toString(StandardCharsets.UTF_8));
    answer.put("err", err.toString(StandardCharsets.UTF_8));
    return answer;
  }
}
