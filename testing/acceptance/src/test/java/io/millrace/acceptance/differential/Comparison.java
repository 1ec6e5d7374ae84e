package io.millrace.acceptance.differential;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.acceptance.differential.KnownDifference.Tolerance;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/// Sends each request to both clusters, and fails at the first unexplained difference.
final class Comparison {
  private static final int SUMMARY_LENGTH = 240;

  private final Cluster kafka;
  private final Cluster millrace;
  private final List<String> transcript = new ArrayList<>();

  Comparison(Cluster kafka, Cluster millrace) {
    this.kafka = kafka;
    this.millrace = millrace;
  }

  /// @return Kafka's response
  JsonNode check(String request, Function<Cluster, JsonNode> send, Tolerance... tolerances) {
    transcript.add(request);
    JsonNode expected = send.apply(kafka);
    String summary = expected.toString().replace("\"", "");
    transcript.add("    " + summary.substring(0, Math.min(summary.length(), SUMMARY_LENGTH)));
    JsonNode actual = send.apply(millrace);
    for (Tolerance tolerance : tolerances) {
      if (!expected.equals(actual) && tolerance.explains().test(expected, actual)) {
        transcript.add("    known difference: " + tolerance.row().row);
        actual =
            tolerance.retry()
                ? Cluster.await(
                    "Millrace handles the retry",
                    () -> send.apply(millrace),
                    response -> !tolerance.explains().test(expected, response))
                : expected;
      }
    }
    if (!expected.equals(actual)) {
      throw new AssertionError(request + describe("", expected, actual));
    }
    awaitNextMillisecond();
    return expected;
  }

  Cluster kafka() {
    return kafka;
  }

  void onBoth(Consumer<Cluster> action) {
    action.accept(kafka);
    action.accept(millrace);
  }

  String transcript() {
    return String.join("\n", transcript);
  }

  /// Timestamps that the brokers assign are then in the same order in both clusters.
  static void awaitNextMillisecond() {
    long nowMs = System.currentTimeMillis();
    while (System.currentTimeMillis() == nowMs) {
      Thread.onSpinWait();
    }
  }

  private static String describe(String path, JsonNode expected, JsonNode actual) {
    var text = new StringBuilder();
    if (expected.equals(actual)) {
      return "";
    } else if (expected.isObject() && actual.isObject()) {
      Set<String> names = new TreeSet<>();
      expected.fieldNames().forEachRemaining(names::add);
      actual.fieldNames().forEachRemaining(names::add);
      names.forEach(
          name -> text.append(describe(path + "/" + name, expected.path(name), actual.path(name))));
    } else if (expected.isArray() && actual.isArray() && expected.size() == actual.size()) {
      for (int i = 0; i < expected.size(); i++) {
        text.append(describe(path + "/" + i, expected.get(i), actual.get(i)));
      }
    } else {
      text.append("\n%s\n  Kafka:    %s\n  Millrace: %s".formatted(path, expected, actual));
    }
    return text.toString();
  }
}
