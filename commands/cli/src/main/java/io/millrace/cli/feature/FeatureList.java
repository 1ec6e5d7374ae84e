package io.millrace.cli.feature;

import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureMetadata;
import picocli.CommandLine.Command;

/// `millrace feature list`.
@Command(
    name = "list",
    description = "List each feature's level, and the levels that a broker supports.")
final class FeatureList extends AdminCommand {
  FeatureList(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    FeatureMetadata features =
        Failures.await("features", admin.describeFeatures().featureMetadata());
    new TreeMap<>(features.supportedFeatures())
        .forEach((name, range) -> {
          short level = Levels.current(features, name);
          if (json.wanted()) {
            console.json(
                Json.object(
                    "feature",
                    name,
                    "level",
                    (int) level,
                    "min",
                    (int) range.minVersion(),
                    "max",
                    (int) range.maxVersion()));
          } else {
            console.line(
                "%s=%s (supported: %s to %s)"
                    .formatted(
                        name,
                        Levels.format(name, level),
                        Levels.format(name, range.minVersion()),
                        Levels.format(name, range.maxVersion())));
          }
        });
    return ExitCode.OK;
  }
}
