package io.millrace.cli.environment;

import java.nio.file.Files;
import java.nio.file.Path;

/// Bitnami's two configuration folders. Its image copies the mounted one over its own.
record BitnamiFiles(Path mounted, Path own) {
  BitnamiFiles(Variables variables, Path root) {
    this(
        root.resolve(variables.take("KAFKA_MOUNTED_CONF_DIR").orElse("bitnami/kafka/config")),
        root.resolve("opt/bitnami/kafka/config"));
  }

  Path resolve(String name) {
    return (Files.exists(mounted.resolve(name)) ? mounted : own).resolve(name);
  }
}
