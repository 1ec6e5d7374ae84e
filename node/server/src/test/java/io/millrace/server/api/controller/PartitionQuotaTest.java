package io.millrace.server.api.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.quota.QuotaImages;
import io.millrace.network.request.Request;
import io.millrace.network.request.connection.ApiCaller;
import io.millrace.virtual.FakeClock;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/// Two partitions a second, 22 at once.
class PartitionQuotaTest {

  private final ClientQuotas quotas = ClientQuotas.usual(FakeClock.STOPPED);
  private final ApiCaller client = ApiCaller.ofBroker();

  PartitionQuotaTest() {
    new QuotaImages(quotas).set("", null, "controller_mutation_rate", 2.0);
  }

  private PartitionQuota quota(int version) {
    return new PartitionQuota(quotas, client.request(ApiKeys.CREATE_TOPICS, (short) version));
  }

  @Test
  void aNewClientIsRefusedWhatComesAfterItsQuotaIsUsedUp() {
    PartitionQuota first = quota(7);
    first.accept(30);
    assertThat(first.throttleMs()).as("the request that uses it up").isZero();
    PartitionQuota second = quota(7);
    assertThatThrownBy(() -> second.accept(1))
        .isInstanceOfSatisfying(
            ThrottlingQuotaExceededException.class,
            refusal -> assertThat(refusal.throttleTimeMs()).isEqualTo(4_000));
    assertThat(second.throttleMs()).isEqualTo(4_000);
  }

  @Test
  void anOldClientGetsWhatItAsksForAndWaits() {
    PartitionQuota quota = quota(5);
    quota.accept(30);
    assertThat(quota.throttleMs()).isEqualTo(4_000);
  }

  @Test
  void theNodeItselfHasNoQuota() {
    quota(7).accept(30);
    Request asked = client.request(ApiKeys.CREATE_TOPICS, (short) 7);
    Request own =
        Request.of(
            asked.caller().node(),
            asked.header(),
            asked.connection(),
            asked.listener(),
            asked.receivedMs());
    assertThatCode(() -> new PartitionQuota(quotas, own).accept(50)).doesNotThrowAnyException();
  }
}
