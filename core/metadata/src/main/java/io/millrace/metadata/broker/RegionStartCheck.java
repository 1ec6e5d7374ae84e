package io.millrace.metadata.broker;

import io.millrace.metadata.config.Capability;
import io.millrace.metadata.config.RegionSettings;
import io.millrace.metadata.image.ImageListener;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;

/// Fails the start of a broker whose static region settings other nodes would ignore.
///
/// It checks the first image that has this process's registration. Earlier images may list nodes
/// that have been upgraded since, and a later rollback must not stop a running broker.
public final class RegionStartCheck implements ImageListener {

  /// The message has the cause and the remedy.
  public static final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Failure(String reason) {
      super(
          reason
              + " Until then, start this broker without min.insync.racks and"
              + " preferred.leader.region.");
    }
  }

  private final Predicate<MetadataImage> isRegistered;
  private final IntPredicate isOtherVoter;
  private boolean pending;

  public RegionStartCheck(
      Map<String, ?> staticProperties,
      Predicate<MetadataImage> isRegistered,
      IntPredicate isOtherVoter) {
    this.isRegistered = isRegistered;
    this.isOtherVoter = isOtherVoter;
    pending = RegionSettings.of(staticProperties).requiresMoreThan(RegionSettings.of());
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    if (pending && isRegistered.test(image)) {
      pending = false;
      Capability.REGIONS
          .refusal(image, isOtherVoter)
          .ifPresent(reason -> {
            throw new Failure(reason);
          });
    }
  }
}
