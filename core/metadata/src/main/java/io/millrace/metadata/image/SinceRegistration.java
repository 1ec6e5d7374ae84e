package io.millrace.metadata.image;

import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;

/// Keeps images from a listener until one has the registration of this process. That one comes as a
/// change from nothing.
///
/// The first image of a start may be an old one: a node that has lost the end of its metadata log
/// is told that everything is committed up to where its log ends now, and believes that it has read
/// all. Whoever decides by such an image which replicas belong here throws others away. (Kafka's
/// broker installs its publishers once the controller has seen it past its registration, too.)
public final class SinceRegistration implements ImageListener {

  private final ImageListener listener;
  private final Predicate<MetadataImage> registered;
  private final Function<MetadataImage, MetadataDelta> wholeImage;
  private boolean begun;

  /// @param registered whether an image has the registration of this process
  /// @param wholeImage an image as a change from the empty one
  public SinceRegistration(
      ImageListener listener,
      Predicate<MetadataImage> registered,
      Function<MetadataImage, MetadataDelta> wholeImage) {
    this.listener = listener;
    this.registered = registered;
    this.wholeImage = wholeImage;
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    if (begun) {
      listener.onImage(delta, image, manifest);
    } else if (registered.test(image)) {
      begun = true;
      listener.onImage(wholeImage.apply(image), image, manifest);
    }
  }

  @Override
  public void onLeaderChange(int leaderId, int epoch) {
    listener.onLeaderChange(leaderId, epoch);
  }
}
