package io.millrace.network.quota;

import io.millrace.metadata.config.Plugins;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.internals.Sanitizer;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.MetadataCache;
import org.apache.kafka.server.config.QuotaConfig;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaEntity.ConfigEntity;
import org.apache.kafka.server.quota.ClientQuotaManager;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Quotas as the class in `client.quota.callback.class` decides them. It is told of those in the
/// cluster's metadata, and of the cluster.
public final class PluggedQuotas implements QuotaRules, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(PluggedQuotas.class);

  private final ClientQuotaCallback callback;
  private final String clusterId;

  private PluggedQuotas(ClientQuotaCallback callback, String clusterId) {
    this.callback = callback;
    this.clusterId = clusterId;
  }

  /// @param type a [ClientQuotaCallback]
  /// @param settings all of the node's
  /// @throws org.apache.kafka.common.config.ConfigException where it cannot be made
  public static PluggedQuotas of(Class<?> type, Map<String, ?> settings, String clusterId) {
    return new PluggedQuotas(
        Plugins.create(
            QuotaConfig.CLIENT_QUOTA_CALLBACK_CLASS_CONFIG,
            type,
            ClientQuotaCallback.class,
            settings),
        clusterId);
  }

  /// @return whether other quotas may count now
  boolean follow(MetadataDelta delta, MetadataImage image) {
    try {
      return tell(delta, image);
    } catch (RuntimeException e) {
      LOG.error("{} failed to apply a quota change", callback.getClass().getName(), e);
      return true;
    }
  }

  /// Plug-ins of today still hear of the cluster, until Kafka drops that.
  @SuppressWarnings("removal")
  private boolean tell(MetadataDelta delta, MetadataImage image) {
    boolean changed = false;
    if (delta.clientQuotasDelta() != null) {
      delta
          .clientQuotasDelta()
          .changes()
          .forEach((entity, change) ->
              change.changes().forEach((key, value) -> tell(entity, key, value)));
      changed = true;
    }
    if (delta.topicsDelta() != null || delta.clusterDelta() != null) {
      changed |= callback.updateClusterMetadata(MetadataCache.toCluster(clusterId, image));
    }
    return changed;
  }

  private void tell(ClientQuotaEntity entity, String key, OptionalDouble value) {
    ClientQuotaType type = ConfiguredQuotas.typeOf(key);
    if (type == null || entity.entries().containsKey(ClientQuotaEntity.IP)) {
      return;
    }
    var named = new ClientQuotaManager.KafkaQuotaEntity(user(entity), clientId(entity));
    if (value.isPresent()) {
      callback.updateQuota(type, named, value.getAsDouble());
    } else {
      callback.removeQuota(type, named);
    }
  }

  private static @Nullable ConfigEntity user(ClientQuotaEntity entity) {
    if (!entity.entries().containsKey(ClientQuotaEntity.USER)) {
      return null;
    }
    return Optional.ofNullable(entity.entries().get(ClientQuotaEntity.USER))
        .<ConfigEntity>map(name -> new ClientQuotaManager.UserEntity(Sanitizer.sanitize(name)))
        .orElse(ClientQuotaManager.DEFAULT_USER_ENTITY);
  }

  private static @Nullable ConfigEntity clientId(ClientQuotaEntity entity) {
    if (!entity.entries().containsKey(ClientQuotaEntity.CLIENT_ID)) {
      return null;
    }
    return Optional.ofNullable(entity.entries().get(ClientQuotaEntity.CLIENT_ID))
        .<ConfigEntity>map(ClientQuotaManager.ClientIdEntity::new)
        .orElse(ClientQuotaManager.DEFAULT_USER_CLIENT_ID);
  }

  /// Whether quotas have changed that only the class knows of.
  boolean isReset() {
    boolean reset = false;
    try {
      for (ClientQuotaType type : ClientQuotaType.values()) {
        reset |= callback.quotaResetRequired(type);
      }
    } catch (RuntimeException e) {
      LOG.error(
          "{} failed to report whether quotas have changed", callback.getClass().getName(), e);
    }
    return reset;
  }

  @Override
  public @Nullable Quota of(ClientQuotaType type, KafkaPrincipal principal, String clientId) {
    try {
      Map<String, String> sharedBy = callback.quotaMetricTags(type, principal, clientId);
      Double limit = sharedBy == null ? null : callback.quotaLimit(type, sharedBy);
      return limit == null ? null : new Quota(Map.copyOf(sharedBy), limit);
    } catch (RuntimeException e) {
      LOG.error("{} has no quota for {}", callback.getClass().getName(), principal, e);
      return null;
    }
  }

  @Override
  public void close() {
    callback.close();
  }
}
