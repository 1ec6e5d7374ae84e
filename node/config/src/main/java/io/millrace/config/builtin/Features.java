package io.millrace.config.builtin;

import io.millrace.admin.change.Rules;
import io.millrace.admin.health.FeatureCheck;
import io.millrace.linking.feature.LinkingFeature;
import io.millrace.sharing.feature.SharingFeature;
import io.millrace.spi.Feature;
import io.millrace.spi.InternalTopic;
import io.millrace.tiering.feature.TieringFeature;
import io.millrace.trash.feature.TrashFeature;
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

  /// The rules of the core and of all features.
  public static Rules reviewRules() {
    return Rules.with(ALL.stream().flatMap(it -> it.reviewRules().stream()).toList());
  }

  /// The checks of the core and of all features.
  public static List<FeatureCheck<?, ?>> healthChecks() {
    return FeatureCheck.with(ALL.stream().flatMap(it -> it.healthChecks().stream()).toList());
  }

  public static Optional<InternalTopic> internalTopic(String name) {
    return ALL.stream()
        .flatMap(feature -> feature.internalTopics().stream())
        .filter(topic -> topic.name().equals(name))
        .findFirst();
  }
}
