package io.millrace.cli.feature;

import io.millrace.toolkit.CommandFailure;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.MetadataVersion;

/// Feature levels as users write them: numbers, and for `metadata.version` Kafka's releases.
final class Levels {
  private Levels() {}

  /// 0 if the feature is disabled.
  static short current(FeatureMetadata features, String name) {
    FinalizedVersionRange range = features.finalizedFeatures().get(name);
    return range == null ? 0 : range.maxVersionLevel();
  }

  static String format(String name, short level) {
    for (MetadataVersion version : MetadataVersion.VERSIONS) {
      if (name.equals(MetadataVersion.FEATURE_NAME) && version.featureLevel() == level) {
        return version.version();
      }
    }
    return Short.toString(level);
  }

  static short parse(String name, String text) {
    if (text.matches("\\d{1,4}")) {
      return Short.parseShort(text);
    }
    if (name.equals(MetadataVersion.FEATURE_NAME)) {
      return release(text).featureLevel();
    }
    throw CommandFailure.usage(name + "=" + text + " is not a level", "see millrace feature list");
  }

  /// The levels of a new cluster of that Kafka release. `kraft.version` is left out, because it
  /// depends on how the quorum is configured.
  static Map<String, Short> ofRelease(String text) {
    MetadataVersion version = release(text);
    Map<String, Short> levels = new TreeMap<>();
    levels.put(MetadataVersion.FEATURE_NAME, version.featureLevel());
    Feature.PRODUCTION_FEATURES.forEach(
        it -> levels.put(it.featureName(), it.defaultLevel(version)));
    levels.remove(Feature.KRAFT_VERSION.featureName());
    return levels;
  }

  private static MetadataVersion release(String text) {
    try {
      return MetadataVersion.fromVersionString(text, false);
    } catch (IllegalArgumentException _) {
      throw CommandFailure.usage(
          text + " is not a supported release of Kafka",
          "the latest is " + MetadataVersion.latestProduction().shortVersion());
    }
  }
}
