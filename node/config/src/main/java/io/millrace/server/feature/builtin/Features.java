package io.millrace.server.feature.builtin;

import io.millrace.server.feature.Feature;
import io.millrace.server.feature.InternalTopic;
import io.millrace.server.feature.linking.LinkingFeature;
import io.millrace.server.feature.sharing.SharingFeature;
import io.millrace.server.feature.tiering.TieringFeature;
import io.millrace.server.feature.trash.TrashFeature;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;

/// The features of every node, in production and in the simulator.
public final class Features {

  /// Features start and receive images in this order, and stop in reverse order.
  public static final List<Feature> ALL =
      List.of(new TrashFeature(), new TieringFeature(), new LinkingFeature(), new SharingFeature());

  private Features() {}

  /// The settings of all features. Fails if two of them define the same key.
  public static ConfigDef settings() {
    ConfigDef all = new ConfigDef();
    ALL.forEach(feature -> feature.settings().configKeys().values().forEach(all::define));
    return all;
  }

  public static Optional<InternalTopic> internalTopic(String name) {
    return ALL.stream()
        .flatMap(feature -> feature.internalTopics().stream())
        .filter(topic -> topic.name().equals(name))
        .findFirst();
  }
}
