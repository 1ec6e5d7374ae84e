package io.millrace.acceptance.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/// A node or cluster that clients and `millrace` commands can reach. The words of a command's line
/// are separated by single spaces.
public interface Endpoint {

  Clients clients();

  /// Runs a command with the clients' address and credentials.
  default Program.Ended run(List<String> words) {
    List<String> all = new ArrayList<>(words);
    all.addAll(List.of("-b", clients().bootstrap()));
    clients().security().forEach((key, value) -> all.addAll(List.of("-X", key + "=" + value)));
    return Commands.run(all);
  }

  /// Runs a command with a timeout that suits a busy machine.
  default Program.Ended run(String line, String... more) {
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    words.addAll(List.of(more));
    words.addAll(List.of("--timeout", "60"));
    return run(words);
  }

  /// Runs a command that must succeed, and returns its output.
  default String succeed(String line, String... more) {
    return run(line, more).expectSuccess().out();
  }

  default JsonNode json(String line) {
    return LocalCluster.parse(succeed(line + " --json"));
  }

  /// Repeats a command until its output contains `text`.
  default void awaitOutput(String line, String text) {
    Await.until(line + " prints " + text, () -> run(line), it -> it.out().contains(text));
  }

  /// The same for a command that must also succeed.
  default void awaitSuccess(String line, String text) {
    Await.untilAsserted(line, () -> assertThat(succeed(line)).contains(text));
  }
}
