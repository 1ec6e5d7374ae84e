package io.millrace.linking.feature;

import io.millrace.admin.change.LinkRules;
import io.millrace.admin.change.Rules;
import io.millrace.admin.health.FeatureCheck;
import io.millrace.admin.health.LinkHealth;
import io.millrace.admin.link.LinkOperations;
import io.millrace.linking.Links;
import io.millrace.linking.host.CommitLeases;
import io.millrace.linking.host.LinkSettings;
import io.millrace.linking.host.LocalBroker;
import io.millrace.linking.partition.LinkPolicies;
import io.millrace.linking.remote.RemoteSettings;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.Feature;
import io.millrace.spi.FeatureInstance;
import io.millrace.spi.SettingChecks;
import io.millrace.spi.management.OperationRegistry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;

/// Links between clusters.
public final class LinkingFeature implements Feature {

  @Override
  public ConfigDef settings() {
    return LinkSettings.DEFINITIONS;
  }

  @Override
  public Optional<Boolean> isDynamic(String setting) {
    return Optional.of(setting)
        .filter(it -> it.startsWith(RemoteSettings.PREFIX))
        .map(RemoteSettings::isCredential);
  }

  @Override
  public void validateChange(AbstractConfig proposed) {
    Map<String, String> properties = RemoteSettings.properties(proposed);
    RemoteSettings.names(properties).forEach(name -> RemoteSettings.parse(name, properties));
  }

  @Override
  public void validate(
      Map<String, String> properties, AbstractConfig values, boolean broker, SettingChecks checks) {
    for (String name : RemoteSettings.names(properties)) {
      try {
        RemoteSettings.parse(name, properties);
      } catch (ConfigException e) {
        checks.require(
            false,
            RemoteSettings.PREFIX + name + ".*",
            null,
            String.valueOf(e.getMessage()),
            "Set bootstrap.servers, security.protocol, sasl.* and ssl.* as for a Kafka client, under a name without dots");
      }
    }
  }

  @Override
  public List<Rules> reviewRules() {
    return List.of(new LinkRules());
  }

  @Override
  public List<FeatureCheck<?, ?>> healthChecks() {
    return List.of(LinkHealth.check());
  }

  @Override
  public void registerRemoteOperations(OperationRegistry registry) {
    registry.forwarded(LinkOperations.STATUS);
  }

  @Override
  public FeatureInstance create(BrokerContext broker) {
    broker.partitions().addPolicySource(new LinkPolicies());
    var leases = new CommitLeases();
    broker.addCommitFence().accept(leases);
    var local =
        new LocalBroker(
            broker.world(),
            broker.nodeId(),
            broker.quorum(),
            broker.brokers(),
            broker.partitions(),
            broker.groups(),
            broker.growth(),
            broker.transactions(),
            leases,
            broker.authorization(),
            broker.listeners(),
            () -> broker.settings().get().topicDefaults(),
            broker.localApis());
    var links =
        new Links(
            local,
            LinkSettings.of(broker.properties(), broker.settings().get().values()),
            broker.dutyLoop());
    broker.onSettingsChange().accept(settings -> links.onSettings(settings.values()));
    return new Running(links);
  }

  private record Running(Links links) implements FeatureInstance {
    @Override
    public void registerOperations(OperationRegistry registry) {
      links.register(registry);
    }

    @Override
    public List<MetricSource> metrics() {
      return List.of(links.metrics());
    }

    @Override
    public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
      links.onImage(delta, image);
    }

    @Override
    public void stop() {
      links.close();
    }
  }
}
