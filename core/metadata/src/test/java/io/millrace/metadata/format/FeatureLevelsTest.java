package io.millrace.metadata.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.MetadataVersion;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A new cluster begins with the levels that Kafka's `kafka-storage format` gives it, and is
/// refused where that refuses.
class FeatureLevelsTest {

  @TempDir Path directory;
  private int formatted;

  private record Choice(
      Map<String, Short> features,
      @Nullable String release,
      boolean dynamicQuorum,
      boolean unstable) {}

  @Test
  void areKafkasForEveryRelease() {
    List<Choice> choices = new ArrayList<>();
    for (boolean unstable : new boolean[] {false, true}) {
      for (boolean dynamicQuorum : new boolean[] {false, true}) {
        choices.add(new Choice(Map.of(), null, dynamicQuorum, unstable));
        for (MetadataVersion version : MetadataVersion.VERSIONS) {
          choices.add(new Choice(Map.of(), version.version(), dynamicQuorum, unstable));
          short level = version.featureLevel();
          choices.add(new Choice(Map.of("metadata.version", level), null, dynamicQuorum, unstable));
        }
      }
    }
    choices.forEach(this::compare);
  }

  @Test
  void areKafkasForEveryFeature() {
    for (Feature feature : Feature.PRODUCTION_FEATURES) {
      for (short level = 0; level <= feature.latestTesting() + 1; level++) {
        Map<String, Short> features = Map.of(feature.featureName(), level);
        for (boolean unstable : new boolean[] {false, true}) {
          compare(new Choice(features, null, true, unstable));
          compare(new Choice(features, null, false, unstable));
          compare(new Choice(features, "3.3-IV3", false, unstable));
        }
      }
    }
    compare(new Choice(Map.of("warp.drive", (short) 1), null, true, true));
    compare(new Choice(Map.of("metadata.version", (short) 25), "4.0", true, true));
  }

  private void compare(Choice choice) {
    assertThat(ours(choice)).as(choice.toString()).isEqualTo(kafkas(choice));
  }

  /// Null where it refuses.
  private static @Nullable List<ApiMessageAndVersion> ours(Choice choice) {
    try {
      return FeatureLevels.of(
              choice.features, choice.release, choice.dynamicQuorum, choice.unstable)
          .bootstrap()
          .records();
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  private @Nullable List<ApiMessageAndVersion> kafkas(Choice choice) {
    Formatter formatter =
        new Formatter()
            .setPrintStream(new PrintStream(OutputStream.nullOutputStream()))
            .setNodeId(1)
            .setClusterId(FormatRequests.CLUSTER)
            .setControllerListenerName("CONTROLLER")
            .setUnstableFeatureVersionsEnabled(choice.unstable)
            .setHasDynamicQuorum(choice.dynamicQuorum)
            .addDirectory(directory.resolve("d" + formatted++).toString());
    choice.features.forEach(formatter::setFeatureLevel);
    try {
      if (choice.release != null) {
        formatter.setReleaseVersion(
            MetadataVersion.fromVersionString(choice.release, choice.unstable));
      }
      formatter.run();
    } catch (Exception _) {
      return null;
    }
    return formatter.bootstrapMetadata().records();
  }
}
