package io.millrace.cli.environment;

import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Names the Java agents, such as the JMX exporter, in variables that the launcher does not apply.
final class IgnoredAgents {
  /// Without the agent's arguments, which may contain a password.
  private static final Pattern AGENT = Pattern.compile("-javaagent:[^=\\s]+");

  private IgnoredAgents() {}

  static List<String> warnings(Map<String, String> environment, String... ignoredVariables) {
    String applied = environment.getOrDefault("MILLRACE_OPTS", "");
    return Stream.of(ignoredVariables)
        .flatMap(name ->
            AGENT
                .matcher(environment.getOrDefault(name, ""))
                .results()
                .map(MatchResult::group)
                .filter(agent -> !applied.contains(agent))
                .map(agent ->
                    "%s in %s is not loaded, so its tool gets no data from this node; move it to MILLRACE_OPTS"
                        .formatted(agent, name)))
        .toList();
  }
}
