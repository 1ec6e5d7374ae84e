package io.millrace.cli.tier;

import io.millrace.tiering.store.StoreAddress;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.input.NodeProperties;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Which store a command reads.
final class StoreOptions {

  @Option(names = "--store", paramLabel = "URL", description = StoreAddress.FORMS + ".")
  @Nullable String url;

  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "A broker's server.properties, for its tier.* settings.")
  @Nullable Path config;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A tier.* setting; overrides the file. Repeatable.")
  List<String> assignments = new ArrayList<>();

  boolean namesStore() {
    return !properties().getOrDefault(StoreSettings.STORE, "").isBlank();
  }

  Map<String, String> properties() {
    Map<String, String> properties = new LinkedHashMap<>();
    NodeProperties.override(properties, assignments);
    for (String key : properties.keySet()) {
      if (!StoreSettings.DEFINITIONS.names().contains(key)) {
        throw CommandFailure.usage(
            key + " is not a tier store setting",
            "known are " + String.join(", ", StoreSettings.DEFINITIONS.names()));
      }
    }
    if (config != null) {
      NodeProperties.read(config).forEach(properties::putIfAbsent);
    }
    if (url != null) {
      properties.put(StoreSettings.STORE, url);
    }
    return properties;
  }

  /// @throws CommandFailure if they name no store
  StoreSettings settings() {
    if (!namesStore()) {
      throw CommandFailure.usage(
          "no store is named",
          "give --store, or -c with a file that sets tier.store; a plugin's objects cannot be read here");
    }
    try {
      return new StoreSettings(properties());
    } catch (ConfigException e) {
      throw CommandFailure.usage(
          String.valueOf(e.getMessage()),
          "docs/reference/settings.md#tiered-storage lists the settings");
    }
  }
}
