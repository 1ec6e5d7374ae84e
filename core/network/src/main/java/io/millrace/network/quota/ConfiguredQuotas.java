package io.millrace.network.quota;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.image.ClientQuotasImage;
import org.apache.kafka.server.config.QuotaConfig;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.jspecify.annotations.Nullable;

/// The quotas of the cluster's metadata, in Kafka's order: the first entry of [#ORDER] that is set
/// counts alone. Immutable.
final class ConfiguredQuotas implements QuotaRules {

  private static final Map<String, ClientQuotaType> TYPES =
      Map.of(
          QuotaConfig.PRODUCER_BYTE_RATE_OVERRIDE_CONFIG, ClientQuotaType.PRODUCE,
          QuotaConfig.CONSUMER_BYTE_RATE_OVERRIDE_CONFIG, ClientQuotaType.FETCH,
          QuotaConfig.REQUEST_PERCENTAGE_OVERRIDE_CONFIG, ClientQuotaType.REQUEST,
          QuotaConfig.CONTROLLER_MUTATION_RATE_OVERRIDE_CONFIG,
              ClientQuotaType.CONTROLLER_MUTATION);

  /// How an entry of the metadata names a user or a client id.
  private enum Naming {
    BY_NAME,
    DEFAULT,
    NOT
  }

  private record Level(Naming user, Naming clientId) {}

  private static final List<Level> ORDER =
      List.of(
          new Level(Naming.BY_NAME, Naming.BY_NAME),
          new Level(Naming.BY_NAME, Naming.DEFAULT),
          new Level(Naming.BY_NAME, Naming.NOT),
          new Level(Naming.DEFAULT, Naming.BY_NAME),
          new Level(Naming.DEFAULT, Naming.DEFAULT),
          new Level(Naming.DEFAULT, Naming.NOT),
          new Level(Naming.NOT, Naming.BY_NAME),
          new Level(Naming.NOT, Naming.DEFAULT));

  private final Map<ClientQuotaType, Map<ClientQuotaEntity, Double>> limits =
      new EnumMap<>(ClientQuotaType.class);

  ConfiguredQuotas(ClientQuotasImage quotas) {
    quotas
        .entities()
        .forEach((entity, set) ->
            set.quotas()
                .forEach((key, limit) -> {
                  ClientQuotaType type = typeOf(key);
                  if (type != null && !entity.entries().containsKey(ClientQuotaEntity.IP)) {
                    limits.computeIfAbsent(type, _ -> new LinkedHashMap<>()).put(entity, limit);
                  }
                }));
  }

  /// Null for what is no quota of clients, such as connections of an address.
  static @Nullable ClientQuotaType typeOf(String key) {
    return TYPES.get(key);
  }

  boolean isEmpty() {
    return limits.isEmpty();
  }

  @Override
  public @Nullable Quota of(ClientQuotaType type, KafkaPrincipal principal, String clientId) {
    Map<ClientQuotaEntity, Double> ofType = limits.get(type);
    if (ofType == null) {
      return null;
    }
    for (Level level : ORDER) {
      Map<String, @Nullable String> entity = new LinkedHashMap<>();
      name(entity, ClientQuotaEntity.USER, level.user, principal.getName());
      name(entity, ClientQuotaEntity.CLIENT_ID, level.clientId, clientId);
      Double limit = ofType.get(new ClientQuotaEntity(entity));
      if (limit != null) {
        return new Quota(
            Map.of(
                USER, level.user == Naming.NOT ? "" : principal.getName(),
                CLIENT_ID, level.clientId == Naming.NOT ? "" : clientId),
            limit);
      }
    }
    return null;
  }

  private static void name(
      Map<String, @Nullable String> entity, String type, Naming naming, String name) {
    switch (naming) {
      case BY_NAME -> entity.put(type, name);
      case DEFAULT -> entity.put(type, null);
      case NOT -> {}
    }
  }
}
