package io.millrace.metadata.controller;

import io.millrace.metadata.config.Capability;
import io.millrace.metadata.config.RegionSettings;
import io.millrace.metadata.image.ImageListener;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Warns if region settings are in effect while some nodes ignore them. The controller cannot
/// reject the two causes: its own static setting, and a node that was rolled back.
public final class RegionSupportWarning implements ImageListener {

  private static final Logger LOG = LoggerFactory.getLogger(RegionSupportWarning.class);

  private final Map<String, ?> staticProperties;
  private final IntPredicate isVoter;
  private Optional<String> reported = Optional.empty();

  public RegionSupportWarning(Map<String, ?> staticProperties, IntPredicate isVoter) {
    this.staticProperties = staticProperties;
    this.isVoter = isVoter;
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    if (delta.clusterDelta() == null && delta.configsDelta() == null) {
      return;
    }
    Optional<String> refusal =
        Capability.REGIONS.refusal(image, isVoter).filter(_ -> isInUse(image));
    if (refusal.isPresent() && !refusal.equals(reported)) {
      LOG.warn(
          "min.insync.racks and preferred.leader.region are not guaranteed. {}", refusal.get());
    }
    reported = refusal;
  }

  private boolean isInUse(MetadataImage image) {
    RegionSettings defaults = RegionSettings.of();
    return RegionSettings.of(staticProperties).requiresMoreThan(defaults)
        || image.configs().resourceData().values().stream()
            .anyMatch(config -> RegionSettings.of(config.data()).requiresMoreThan(defaults));
  }
}
