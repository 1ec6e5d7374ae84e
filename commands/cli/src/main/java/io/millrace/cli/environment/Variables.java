package io.millrace.cli.environment;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.input.TextFile;
import io.millrace.toolkit.input.TextInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The `KAFKA_*` variables and `CLUSTER_ID`. Variables with a special meaning are taken out one by
/// one; those that remain are broker settings.
final class Variables {
  /// Options of Kafka's start scripts and images that have no equivalent.
  private static final Pattern UNSUPPORTED =
      Pattern.compile(
          "KAFKA_(JMX|LOG4J|TOOLS_LOG4J)_.*|JMX_(HOSTNAME|OPTS)|LOG_DIR|GC_LOG_ENABLED"
              + "|EXTRA_ARGS|KAFKA_DEBUG|JAVA_DEBUG_(PORT|OPTS)|DEBUG_SUSPEND_FLAG"
              + "|KAFKA_(BASE|VOLUME|DATA|CONF|CERTS|INITSCRIPTS)_DIR|KAFKA_CONF_FILE"
              + "|KAFKA_(DAEMON_(USER|GROUP)|SKIP_KRAFT_STORAGE_INIT)"
              + "|KAFKA_CLIENT_(LISTENER(_NAME)?|SASL_MECHANISM)"
              + "|(BROKER_ID|HOSTNAME|PORT|RACK)_COMMAND");

  /// The launcher applies these to every node.
  private static final Pattern JMX = Pattern.compile("KAFKA_JMX_(PORT|HOSTNAME|OPTS)");

  /// Former names that Bitnami's image still accepts. [DataDirectory] handles `KAFKA_LOGS_DIRS`.
  private static final Map<String, String> BITNAMI_ALIASES =
      Map.of(
          "KAFKA_SEGMENT_BYTES", "KAFKA_LOG_SEGMENT_BYTES",
          "KAFKA_MAX_MESSAGE_BYTES", "KAFKA_MESSAGE_MAX_BYTES",
          "KAFKA_BROKER_USER", "KAFKA_CLIENT_USERS",
          "KAFKA_BROKER_PASSWORD", "KAFKA_CLIENT_PASSWORDS");

  private final SortedMap<String, String> remaining = new TreeMap<>();
  private final SortedSet<String> unsupported = new TreeSet<>();

  Variables(Map<String, String> environment) {
    environment.forEach((name, value) -> {
      if (JMX.matcher(name).matches()) {
        return;
      }
      if (UNSUPPORTED.matcher(name).matches()) {
        if (!value.isBlank() && !isUnrelated(name, value)) {
          unsupported.add(name);
        }
      } else if (name.equals("CLUSTER_ID")
          || (name.startsWith("KAFKA_") && !isUnrelated(name, value))) {
        remaining.put(name, value);
      }
    });
  }

  /// Whether the environment was written for Bitnami's image.
  static boolean isBitnami(Map<String, String> environment) {
    return environment.getOrDefault("MILLRACE_DATA_DIR", "").startsWith("/bitnami/")
        || environment.keySet().stream()
            .anyMatch(name -> name.matches("KAFKA_CFG_.*|BITNAMI_.*|ALLOW_PLAINTEXT_LISTENER"));
  }

  void renameBitnamiAliases() {
    // Bitnami's default password does not exist here.
    if (!remaining.containsKey("KAFKA_BROKER_PASSWORD") && take("KAFKA_BROKER_USER").isPresent()) {
      unsupported.add("KAFKA_BROKER_USER");
    }
    BITNAMI_ALIASES.forEach(
        (alias, name) -> take(alias).ifPresent(value -> remaining.putIfAbsent(name, value)));
  }

  /// Names the unsupported variables; empty if none is set.
  List<String> warnings() {
    return unsupported.isEmpty()
        ? List.of()
        : List.of(
            "These variables of Kafka's scripts have no effect (see docs/start/containers.md): "
                + String.join(", ", unsupported));
  }

  /// Kubernetes injects variables for each service, such as `kafka` or `kafka-ui`.
  private static boolean isUnrelated(String name, String value) {
    return name.matches("KAFKA_(HOME|VERSION)")
        || name.matches(".*_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_\\d+_(TCP|UDP|SCTP)(_.+)?)")
        || (name.endsWith("_PORT") && value.matches("(tcp|udp|sctp)://.*"));
  }

  /// Removes a variable and returns its value, or the content of the file that `NAME_FILE` names.
  Optional<String> take(String name) {
    String value = remaining.remove(name);
    String file = remaining.remove(name + "_FILE");
    if (file != null && !file.isBlank()) {
      value = read(name + "_FILE", Path.of(file));
    }
    return Optional.ofNullable(value).filter(text -> !text.isBlank());
  }

  SortedMap<String, String> remaining() {
    return remaining;
  }

  /// The text of a file without its final line breaks.
  static String read(String variable, Path file) {
    try {
      return TextFile.read(file).replaceFirst("[\r\n]+\\z", "");
    } catch (IOException e) {
      throw CommandFailure.usage(
          variable + ": cannot read " + file + ": " + TextInput.reason(e),
          "mount the file, and make it readable for the node's user");
    }
  }
}
