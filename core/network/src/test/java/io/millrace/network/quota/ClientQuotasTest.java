package io.millrace.network.quota;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Which quota counts for whom, and what becomes of it when quotas change.
class ClientQuotasTest {

  private static final KafkaPrincipal ANN = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "ann");
  private static final KafkaPrincipal BOB = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "bob");

  private final SetClock clock = new SetClock();
  private final ClientQuotas quotas = ClientQuotas.usual(clock);
  private final QuotaImages images = new QuotaImages(quotas);

  private void producer(@Nullable String user, @Nullable String clientId, double rate) {
    images.set(user, clientId, "producer_byte_rate", rate);
  }

  private @Nullable Usage produced(KafkaPrincipal who, String clientId) {
    return quotas.share(who, clientId, ClientShare.UNLIMITED).produced();
  }

  /// What can be used at once is ten seconds' worth.
  private double rate(KafkaPrincipal who, String clientId) {
    Usage usage = produced(who, clientId);
    return usage == null ? 0 : usage.most() / 10.0;
  }

  @Test
  void theMostParticularQuotaCountsAloneInKafkasOrder() {
    record Entry(@Nullable String user, @Nullable String clientId) {}
    List<Entry> fromLastToFirst =
        List.of(
            new Entry(null, ""),
            new Entry(null, "app"),
            new Entry("", null),
            new Entry("", ""),
            new Entry("", "app"),
            new Entry("ann", null),
            new Entry("ann", ""),
            new Entry("ann", "app"));
    int rate = 0;
    assertThat(rate(ANN, "app")).isZero();
    for (Entry entry : fromLastToFirst) {
      rate += 100;
      producer(entry.user(), entry.clientId(), rate);
      assertThat(rate(ANN, "app")).as("%s", entry).isEqualTo(rate);
    }
    assertThat(rate(ANN, "other")).isEqualTo(700);
    assertThat(rate(BOB, "app")).isEqualTo(500);
    assertThat(rate(BOB, "other")).isEqualTo(400);
  }

  @Test
  void aUserSharesItsRateAndADefaultGivesEachItsOwn() {
    producer("ann", null, 100);
    producer(null, "", 100);
    assertThat(produced(ANN, "a")).isNotNull().isSameAs(produced(ANN, "b"));
    assertThat(produced(BOB, "a")).isNotNull().isNotSameAs(produced(BOB, "b"));
    assertThat(produced(BOB, "a")).isSameAs(produced(KafkaPrincipal.ANONYMOUS, "a"));
  }

  @Test
  void eachKindOfQuotaIsLookedUpByItself() {
    producer("ann", null, 100);
    images.set(null, "app", "consumer_byte_rate", 50.0);
    ClientShare share = quotas.share(ANN, "app", ClientShare.UNLIMITED);
    assertThat(share.produced()).isNotNull();
    assertThat(share.fetched()).isNotNull();
    assertThat(share.time()).isNull();
    assertThat(quotas.usage(ClientQuotaType.CONTROLLER_MUTATION, ANN, "app")).isNull();
  }

  @Test
  void aConnectionKeepsItsShareUntilQuotasChange() {
    assertThat(quotas.share(ANN, "app", ClientShare.UNLIMITED)).isSameAs(ClientShare.UNLIMITED);
    producer("ann", null, 100);
    ClientShare share = quotas.share(ANN, "app", ClientShare.UNLIMITED);
    assertThat(quotas.share(ANN, "app", share)).isSameAs(share);
    assertThat(quotas.share(ANN, null, share)).isNotSameAs(share);
    producer("ann", null, 200);
    ClientShare changed = quotas.share(ANN, "app", share);
    assertThat(changed).isNotSameAs(share);
    assertThat(changed.produced()).as("what was used counts on").isSameAs(share.produced());
    images.set("ann", null, "producer_byte_rate", null);
    assertThat(quotas.share(ANN, "app", changed)).isSameAs(ClientShare.UNLIMITED);
  }

  @Test
  void aRateIsMetOverElevenSeconds() {
    producer("ann", null, 1_000);
    Usage usage = Objects.requireNonNull(produced(ANN, "app"));
    assertThat(usage.use(10_000, clock.nowMs)).as("ten seconds' worth at once").isZero();
    assertThat(usage.use(5_000, clock.nowMs)).as("half as much again").isEqualTo(5_000);
    clock.nowMs += 12_000;
    assertThat(usage.isUnused(clock.nowMs)).isTrue();
    assertThat(usage.use(10_000, clock.nowMs)).isZero();
  }

  @Test
  void namesWithoutEndDoNotFillTheMemory() {
    producer(null, "", 1_000);
    ClientShare first = quotas.share(ANN, "first", ClientShare.UNLIMITED);
    for (int i = 0; i < 70_000; i++) {
      produced(ANN, "app-" + i);
    }
    assertThat(produced(ANN, "app-70001")).isSameAs(produced(ANN, "app-70002"));
    assertThat(produced(ANN, "other-1")).isNotSameAs(produced(ANN, "other-2"));
    assertThat(quotas.share(ANN, "first", first)).isSameAs(first);

    for (int i = 0; i < 300; i++) {
      clock.nowMs += 100;
      quotas.share(ANN, "other-1", ClientShare.UNLIMITED);
    }
    assertThat(quotas.read()).hasSizeLessThan(1_100);
    assertThat(quotas.share(ANN, "first", first).produced())
        .isNotSameAs(first.produced())
        .isSameAs(produced(ANN, "first"));
  }

  @Test
  void connectedClientsKeepTheirUsageHoweverManyTheyAre() {
    producer(null, "", 1_000);
    ClientShare[] shares = new ClientShare[30_000];
    Arrays.fill(shares, ClientShare.UNLIMITED);
    Runnable requestOfEach =
        () -> Arrays.setAll(shares, i -> quotas.share(ANN, "app-" + i, shares[i]));
    requestOfEach.run();
    requestOfEach.run();
    ClientShare[] settled = shares.clone();

    requestOfEach.run();

    assertThat(Arrays.equals(shares, settled)).as("no quota is looked up again").isTrue();
    assertThat(quotas.read()).hasSize(shares.length);
  }
}
