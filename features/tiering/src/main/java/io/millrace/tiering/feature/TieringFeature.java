package io.millrace.tiering.feature;

import io.millrace.admin.change.Rules;
import io.millrace.admin.change.TieringRules;
import io.millrace.admin.health.BackupHealth;
import io.millrace.admin.health.FeatureCheck;
import io.millrace.admin.recovery.RecoveryOperations;
import io.millrace.admin.report.BrokerReports;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.Feature;
import io.millrace.spi.FeatureInstance;
import io.millrace.spi.InternalTopic;
import io.millrace.spi.SettingChecks;
import io.millrace.spi.management.OperationRegistry;
import io.millrace.tiering.Tiering;
import io.millrace.tiering.backup.BackupSettings;
import io.millrace.tiering.host.TieringSettings;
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
    return BackupSettings.define(StoreSettings.DEFINITIONS);
  }

  @Override
  public Map<String, String> impliedSettings(Map<String, String> properties) {
    if (!properties.getOrDefault(StoreSettings.STORE, "").isBlank()) {
      return Map.of(TierChecks.ENABLE, "true", TieringSettings.COPIES_ONLY_TAIL, "true");
    }
    return Boolean.parseBoolean(properties.getOrDefault(TierChecks.ENABLE, "").strip())
        ? Map.of(TieringSettings.COPIES_ONLY_TAIL, "true")
        : Map.of();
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
  public List<Rules> reviewRules() {
    return List.of(new TieringRules());
  }

  @Override
  public List<FeatureCheck<?, ?>> healthChecks() {
    return List.of(BackupHealth.check());
  }

  @Override
  public void registerRemoteOperations(OperationRegistry registry) {
    registry.remote(BrokerReports.TIERED);
    registry.remote(RecoveryOperations.STATUS);
  }

  @Override
  public FeatureInstance create(BrokerContext broker) {
    boolean enabled = broker.settings().get().values().getBoolean(TierChecks.ENABLE);
    if (!enabled) {
      return new Disabled(new RecoveryAssembly(broker, null));
    }
    Tiering tiering = new TierAssembly(broker).open();
    return new Enabled(tiering, new RecoveryAssembly(broker, tiering.objectStore()));
  }

  private record Enabled(Tiering tiering, RecoveryAssembly recovery) implements FeatureInstance {

    @Override
    public void registerOperations(OperationRegistry registry) {
      new TierReports(tiering).register(registry);
      recovery.registerOperations(registry);
    }

    @Override
    public List<MetricSource> metrics() {
      return List.of(TierMetrics.of(tiering));
    }

    @Override
    public void start() {
      tiering.start();
      recovery.start();
    }

    @Override
    public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
      tiering.onImage(delta, image);
    }

    @Override
    public void stop() {
      recovery.stop();
      tiering.close();
    }
  }

  /// Health checks and alerts query every broker, so one without a store reports empty values.
  private record Disabled(RecoveryAssembly recovery) implements FeatureInstance {

    @Override
    public void registerOperations(OperationRegistry registry) {
      new TierReports(null).register(registry);
      recovery.registerOperations(registry);
    }

    @Override
    public void stop() {
      recovery.stop();
    }

    @Override
    public List<MetricSource> metrics() {
      return List.of(TierMetrics.of(null));
    }
  }
}
