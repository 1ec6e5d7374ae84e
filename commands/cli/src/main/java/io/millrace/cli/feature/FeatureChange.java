package io.millrace.cli.feature;

import io.millrace.admin.change.Change.SetFeature;
import io.millrace.cli.client.ReviewedCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace feature upgrade` and `downgrade`. An upgrade of `metadata.version` is usually final,
/// so both show a plan first.
abstract sealed class FeatureChange extends ReviewedCommand {
  @Command(
      name = "upgrade",
      description = "Raise feature levels. Nodes that lack a level can then no longer join.")
  static final class Upgrade extends FeatureChange {
    Upgrade(Console console) {
      super(console, UpgradeType.UPGRADE);
    }
  }

  @Command(name = "downgrade", description = "Lower feature levels, if that loses no metadata.")
  static final class Downgrade extends FeatureChange {
    Downgrade(Console console) {
      super(console, UpgradeType.SAFE_DOWNGRADE);
    }
  }

  @Option(
      names = "--release-version",
      paramLabel = "VERSION",
      description = "The levels of this Kafka release, such as 4.4, except kraft.version.")
  @Nullable String release;

  @Option(
      names = "--feature",
      paramLabel = "NAME=LEVEL",
      description = "The level of one feature. Repeatable.")
  Map<String, String> named = Map.of();

  @Option(
      names = "--execute",
      description = "Apply the change (default: only validate and show it).")
  boolean execute;

  private final UpgradeType direction;
  private final Map<String, Short> wanted = new TreeMap<>();

  private FeatureChange(Console console, UpgradeType direction) {
    super(console);
    this.direction = direction;
  }

  @Override
  protected void check() {
    if (release != null) {
      wanted.putAll(Levels.ofRelease(release));
    }
    named.forEach((name, level) -> wanted.put(name, Levels.parse(name, level)));
    if (wanted.isEmpty()) {
      throw CommandFailure.usage(
          "give --release-version or --feature", "see millrace feature list");
    }
  }

  @Override
  protected int run(Admin admin) {
    FeatureMetadata features =
        Failures.await("features", admin.describeFeatures().featureMetadata());
    Map<String, FeatureUpdate> updates = new TreeMap<>();
    boolean hasConsent = true;
    for (var entry : wanted.entrySet()) {
      String name = entry.getKey();
      short level = entry.getValue();
      if (changes(features, name, level)) {
        hasConsent &=
            review(admin, new SetFeature(name, level), execute)
                .unaccepted(accept.names())
                .isEmpty();
        updates.put(name, new FeatureUpdate(level, direction));
      }
    }
    // Without consent the broker would refuse the validation too.
    if (!updates.isEmpty() && hasConsent) {
      var options = new UpdateFeaturesOptions().validateOnly(!execute);
      Failures.await("features", admin.updateFeatures(updates, options).all());
    }
    updates.forEach(
        (name, update) -> print(name, Levels.current(features, name), update.maxVersionLevel()));
    if (updates.isEmpty() || !execute) {
      console.note(updates.isEmpty() ? "Nothing to change." : "Add --execute to apply this.");
    }
    return ExitCode.OK;
  }

  /// A release leaves alone the levels that are already beyond it.
  private boolean changes(FeatureMetadata features, String name, short level) {
    short current = Levels.current(features, name);
    boolean opposite = direction == UpgradeType.UPGRADE ? level < current : level > current;
    if (named.containsKey(name) && !features.supportedFeatures().containsKey(name)) {
      throw CommandFailure.failed("there is no feature " + name, "see millrace feature list");
    }
    if (named.containsKey(name) && opposite) {
      throw CommandFailure.failed(
          name + " is already " + Levels.format(name, current),
          "use millrace feature " + (level < current ? "downgrade" : "upgrade"));
    }
    return level != current && !opposite;
  }

  private void print(String name, short from, short to) {
    if (json.wanted()) {
      console.json(
          Json.object("feature", name, "from", (int) from, "to", (int) to, "applied", execute));
    } else {
      console.line(name + ": " + Levels.format(name, from) + " -> " + Levels.format(name, to));
    }
  }
}
