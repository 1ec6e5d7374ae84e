package io.millrace.network.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaEntity;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A class of the operator's own decides which quota counts.
class PluggedQuotasTest {

  private final SetClock clock = new SetClock();
  private final ClientQuotas quotas = ClientQuotas.usual(clock);

  /// Clients of a tenant, which is what stands before the dot in their id, share a rate.
  public static final class ByTenant implements ClientQuotaCallback {

    static double rate;
    static boolean reset;
    static final List<String> TOLD = new ArrayList<>();

    @Override
    public Map<String, String> quotaMetricTags(
        ClientQuotaType type, KafkaPrincipal principal, String clientId) {
      return Map.of("tenant", clientId.substring(0, clientId.indexOf('.')));
    }

    @Override
    public @Nullable Double quotaLimit(ClientQuotaType type, Map<String, String> tags) {
      return type == ClientQuotaType.PRODUCE ? rate : null;
    }

    @Override
    public void updateQuota(ClientQuotaType type, ClientQuotaEntity entity, double value) {
      entity
          .configEntities()
          .forEach(part -> TOLD.add(part.entityType() + " " + part.name() + " " + value));
    }

    @Override
    public void removeQuota(ClientQuotaType type, ClientQuotaEntity entity) {
      TOLD.add("removed " + type);
    }

    @Override
    public boolean quotaResetRequired(ClientQuotaType type) {
      return reset;
    }

    @Override
    public void close() {}

    @Override
    public void configure(Map<String, ?> configs) {
      rate = Double.parseDouble((String) configs.get("tenant.rate"));
      reset = false;
      TOLD.clear();
    }
  }

  private void plug() {
    quotas.plug(PluggedQuotas.of(ByTenant.class, Map.of("tenant.rate", "100"), "cluster"));
  }

  private static long most(ClientShare share) {
    return Objects.requireNonNull(share.produced()).most();
  }

  private ClientShare share(String clientId, ClientShare last) {
    return quotas.share(KafkaPrincipal.ANONYMOUS, clientId, last);
  }

  @Test
  void decidesWhoSharesWhat() {
    plug();
    ClientShare share = share("a.one", ClientShare.UNLIMITED);
    assertThat(share.produced()).isNotNull().isSameAs(share("a.two", share).produced());
    assertThat(most(share)).isEqualTo(1_000);
    assertThat(share.fetched()).isNull();
    assertThat(share("b.one", share).produced()).isNotSameAs(share.produced());
    assertThat(share("a.one", share)).isSameAs(share);

    ByTenant.rate = 200;
    ByTenant.reset = true;
    clock.nowMs += 1_000;
    assertThat(most(share("a.one", share))).as("asked anew").isEqualTo(2_000);
  }

  @Test
  void hearsOfTheClustersQuotas() {
    plug();
    QuotaImages images = new QuotaImages(quotas);
    images.set("ann", "", "producer_byte_rate", 5.0);
    images.set("ann", "", "producer_byte_rate", null);
    assertThat(ByTenant.TOLD)
        .containsExactly("USER ann 5.0", "DEFAULT_CLIENT_ID <default> 5.0", "removed PRODUCE");
  }

  @Test
  void aFaultyClassLimitsNobodyAndStopsNoRequest() {
    plug();
    assertThat(share("no tenant", ClientShare.UNLIMITED).produced()).isNull();
  }

  @Test
  void whatIsNoCallbackIsRefused() {
    assertThatThrownBy(() -> PluggedQuotas.of(String.class, Map.of(), ""))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("does not implement");
  }
}
