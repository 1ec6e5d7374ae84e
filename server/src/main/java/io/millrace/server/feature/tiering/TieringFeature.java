package io.millrace.server.feature.tiering;

import io.millrace.admin.change.Change;
import io.millrace.admin.change.Facts;
import io.millrace.admin.change.TieringRules;
import io.millrace.admin.change.Usage;
import io.millrace.admin.plan.Review;
import io.millrace.admin.report.BrokerReports;
import io.millrace.network.management.OperationRegistry;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.server.feature.BrokerContext;
import io.millrace.server.feature.Feature;
import io.millrace.server.feature.FeatureInstance;
import io.millrace.server.feature.InternalTopic;
import io.millrace.server.feature.SettingChecks;
import io.millrace.tiering.Tiering;
import io.millrace.tiering.store.StoreSettings;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;

/// Tiered storage.
public final class TieringFeature implements Feature {

  @Override
  public ConfigDef settings() {
    return StoreSettings.DEFINITIONS;
  }

  @Override
  public Map<String, String> impliedSettings(Map<String, String> properties) {
    return properties.getOrDefault(StoreSettings.STORE, "").isBlank()
        ? Map.of()
        : Map.of(TierChecks.ENABLE, "true");
  }

  @Override
  public void validate(
      Map<String, String> properties, AbstractConfig values, boolean broker, SettingChecks checks) {
    TierChecks.run(properties, values, broker, checks);
  }

  @Override
  public List<InternalTopic> internalTopics() {
    return List.of(new RemoteLogMetadataTopic());
  }

  @Override
  public void registerRemoteOperations(OperationRegistry registry) {
    registry.remote(BrokerReports.TIERED);
  }

  @Override
  public Review review(Change change, Facts facts, Usage usage) {
    return new TieringRules().review(change, facts, usage);
  }

  @Override
  public FeatureInstance create(BrokerContext broker) {
    boolean enabled = broker.settings().get().values().getBoolean(TierChecks.ENABLE);
    return enabled ? new Enabled(new TierAssembly(broker).open()) : new Disabled();
  }

  private record Enabled(Tiering tiering) implements FeatureInstance {

    @Override
    public void registerOperations(OperationRegistry registry) {
      new TierReports(tiering).register(registry);
    }

    @Override
    public List<MetricSource> metrics() {
      return List.of(TierMetrics.of(tiering));
    }

    @Override
    public void start() {
      tiering.start();
    }

    @Override
    public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
      tiering.onImage(delta, image);
    }

    @Override
    public void stop() {
      tiering.close();
    }
  }

  /// Health checks and alerts query every broker, so one without a store reports empty values.
  private static final class Disabled implements FeatureInstance {

    @Override
    public void registerOperations(OperationRegistry registry) {
      new TierReports(null).register(registry);
    }

    @Override
    public List<MetricSource> metrics() {
      return List.of(TierMetrics.of(null));
    }
  }
}
