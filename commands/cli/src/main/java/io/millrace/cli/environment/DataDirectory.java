package io.millrace.cli.environment;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// Chooses the data directory if `log.dirs` is not set.
///
/// `KAFKA_LOG_DIR` is `log.dir` in Apache's image, but the folder for application logs in
/// Bitnami's. Images that have a default for `log.dirs`, such as Confluent's, ignore `log.dir`.
/// Earlier Millrace images always applied it, and ignored Bitnami's `KAFKA_LOGS_DIRS`, so the
/// directory that they chose stays in use if it has data.
final class DataDirectory {
  private DataDirectory() {}

  /// Completes `properties`, and returns warnings.
  static List<String> choose(
      Map<String, String> properties, Map<String, String> environment, Path mountInfo) {
    String imageDefault = environment.get("MILLRACE_DATA_DIR");
    if (imageDefault == null || !properties.getOrDefault("log.dirs", "").isEmpty()) {
      return List.of();
    }
    properties.remove("log.dirs");
    properties.remove("log.dir", "");
    String logDir = properties.get("log.dir");
    String earlier = logDir == null ? imageDefault : logDir;
    String intended = earlier;
    String variable =
        environment.containsKey("KAFKA_CFG_LOG_DIR") ? "KAFKA_CFG_LOG_DIR" : "KAFKA_LOG_DIR";
    boolean bitnami = Variables.isBitnami(environment) || earlier.contains("/bitnami/");
    String alias = bitnami ? properties.remove("logs.dirs") : null;
    if (alias != null && !alias.isEmpty()) {
      intended = alias;
    } else if (environment.containsKey(variable)
        && (hasData(imageDefault)
            || imageDefault.startsWith("/bitnami/")
            || (bitnami && variable.equals("KAFKA_LOG_DIR"))
            || (isOnVolume(imageDefault, mountInfo) && !isOnVolume(earlier, mountInfo)))) {
      intended = imageDefault;
    }
    String used = hasData(earlier) ? earlier : intended;
    if (!used.equals(logDir)) {
      properties.remove("log.dir");
      properties.put("log.dirs", used);
    }
    if (!used.equals(intended)) {
      return List.of(
          "%s already has data, so it is used instead of %s. To change that, stop the node and move the data"
              .formatted(used, intended));
    }
    return logDir == null || used.equals(logDir)
        ? List.of()
        : List.of(
            "%s has no effect: the data is in %s. Use KAFKA_LOG_DIRS for data, and KAFKA_LOG_FILE for the application log"
                .formatted(variable, used));
  }

  private static boolean isOnVolume(String directories, Path mountInfo) {
    return Mounts.warnings(mountInfo, paths(directories)).isEmpty();
  }

  /// Whether any of these comma-separated directories is formatted. One that cannot be read may be.
  static boolean hasData(String directories) {
    return paths(directories).stream()
        .anyMatch(directory -> !Files.notExists(directory.resolve("meta.properties")));
  }

  private static List<Path> paths(String directories) {
    return Arrays.stream(directories.split(","))
        .filter(directory -> !directory.isBlank())
        .map(directory -> Path.of(directory.strip()))
        .toList();
  }
}
