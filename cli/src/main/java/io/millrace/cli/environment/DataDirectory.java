package io.millrace.cli.environment;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// Chooses the data directory if `log.dirs` is not set.
///
/// `KAFKA_LOG_DIR` is `log.dir` in Apache's image, but the folder for application logs in
/// Bitnami's. Images that have a default for `log.dirs` ignore `log.dir`. Earlier Millrace images
/// always applied it, so a directory that has data stays in use.
final class DataDirectory {
  private DataDirectory() {}

  /// Completes `properties`, and returns warnings.
  static List<String> choose(Map<String, String> properties, Map<String, String> environment) {
    String imageDefault = environment.get("MILLRACE_DATA_DIR");
    if (imageDefault == null || properties.containsKey("log.dirs")) {
      return List.of();
    }
    String logDir = properties.get("log.dir");
    if (logDir == null) {
      properties.put("log.dirs", imageDefault);
      return List.of();
    }
    String variable =
        environment.containsKey("KAFKA_CFG_LOG_DIR") ? "KAFKA_CFG_LOG_DIR" : "KAFKA_LOG_DIR";
    boolean ignoredByImage =
        hasData(imageDefault)
            || imageDefault.startsWith("/bitnami/")
            || (variable.equals("KAFKA_LOG_DIR") && isBitnami(environment, logDir));
    if (!environment.containsKey(variable) || !ignoredByImage || logDir.equals(imageDefault)) {
      return List.of();
    }
    if (hasData(logDir)) {
      return List.of(
          "%s=%s already has data, so it is used instead of %s. To change that, stop the node and move the data"
              .formatted(variable, logDir, imageDefault));
    }
    properties.remove("log.dir");
    properties.put("log.dirs", imageDefault);
    return List.of(
        "%s has no effect: the data is in %s. Use KAFKA_LOG_DIRS for data, and KAFKA_LOG_FILE for the application log"
            .formatted(variable, imageDefault));
  }

  private static boolean isBitnami(Map<String, String> environment, String logDir) {
    return logDir.contains("/bitnami/")
        || environment.keySet().stream()
            .anyMatch(name -> name.matches("KAFKA_CFG_.*|BITNAMI_.*|ALLOW_PLAINTEXT_LISTENER"));
  }

  /// Whether any of these comma-separated directories is formatted. One that cannot be read may be.
  static boolean hasData(String directories) {
    return Arrays.stream(directories.split(","))
        .filter(directory -> !directory.isBlank())
        .anyMatch(directory -> !Files.notExists(Path.of(directory.strip(), "meta.properties")));
  }
}
