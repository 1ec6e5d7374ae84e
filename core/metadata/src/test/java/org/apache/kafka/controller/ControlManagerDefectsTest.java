package org.apache.kafka.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.KafkaDefect;
import io.millrace.metadata.image.TestImages;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.RemoveDelegationTokenRecord;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.TokenInformation;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.junit.jupiter.api.Test;

/// Defects in the controller's decisions about leaders and tokens.
final class ControlManagerDefectsTest {

  private static final Uuid TOPIC = new Uuid(1, 1);
  private static final int MIN_ISR = 2;

  private PartitionRegistration partition =
      new PartitionRegistration(TestImages.partition(TOPIC, 0, 1, 2));

  @Test
  @KafkaDefect
  void aRemovedReplicaStaysEligible() {
    apply(change(1, 2).setTargetReplicas(List.of(2)).setTargetIsr(List.of(2)));
    assertThat(partition.replicas).containsExactly(2);
    assertThat(partition.elr).containsExactly(1);

    apply(change().setTargetIsr(List.of()));
    apply(change().setUncleanShutdownReplicas(List.of(2)));
    apply(change(2));

    assertThat(partition.lastKnownElr).containsExactly(2);
    assertThat(partition.hasLeader()).isFalse();
  }

  /// The sweep reads the system's clock, which a test cannot set. A token from 1970 looks to it as
  /// a new token does under a clock that is decades ahead.
  @Test
  @KafkaDefect
  void theFirstSweepTrustsTheSystemClock() {
    var tokens = new DelegationTokenCache(List.of());
    tokens.addToken(
        "token", new TokenInformation("token", KafkaPrincipal.ANONYMOUS, List.of(), 0, 1, 1));
    var manager = new DelegationTokenControlManager.Builder().setTokenCache(tokens).build();

    assertThat(manager.sweepExpiredDelegationTokens().records())
        .extracting(ApiMessageAndVersion::message)
        .containsExactly(new RemoveDelegationTokenRecord().setTokenId("token"));
  }

  private PartitionChangeBuilder change(Integer... activeBrokers) {
    return new PartitionChangeBuilder(
            partition,
            TOPIC,
            0,
            Set.of(activeBrokers)::contains,
            MetadataVersion.latestProduction(),
            MIN_ISR,
            /* eligibleLeaderReplicasEnabled= */ true)
        .setDefaultDirProvider(TestImages::directory);
  }

  private void apply(PartitionChangeBuilder change) {
    change
        .build()
        .ifPresent(it -> partition = partition.merge((PartitionChangeRecord) it.message()));
  }
}
