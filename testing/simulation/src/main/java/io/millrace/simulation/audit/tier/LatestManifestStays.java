package io.millrace.simulation.audit.tier;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.bucket.Bucket;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;

/// While a topic exists, no deletion makes an earlier manifest of a partition its latest. A
/// recovery from that one would miss the segments that were stored since.
///
/// Holds only while leader epochs rise, so not after a restore of the metadata.
public final class LatestManifestStays {
  private static final Pattern MANIFEST =
      Pattern.compile("(?<folder>manifests/[^/]+/(?<topicId>[^/]+)/\\d+/)[^/]+\\.manifest");

  private LatestManifestStays() {}

  /// @param key of an object that was just deleted or overwritten
  public static void check(Bucket bucket, String key, MetadataImage image) {
    Matcher name = MANIFEST.matcher(key);
    if (!name.matches()
        || image.topics().getTopic(Uuid.fromString(name.group("topicId"))) == null) {
      return;
    }
    String latest =
        bucket.below(name.group("folder")).keySet().stream()
            .filter(MANIFEST.asMatchPredicate())
            .max(String::compareTo)
            .orElse(key);
    if (latest.compareTo(key) < 0) {
      throw new InvariantBroken(
          LatestManifestStays.class, key + " is deleted, which leaves the earlier " + latest);
    }
  }
}
