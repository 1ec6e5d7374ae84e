package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.directories.DeletionReason;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `log-start-offset-checkpoint`: what was deleted stays so, and is nobody else's.
class LogStartCheckpointTest {

  private static final TopicPartition ONE = new TopicPartition("orders", 0);

  private final HostedWorld node = new HostedWorld();

  @Test
  void aStoredStartSurvivesAKill() {
    node.start();
    node.create(ONE, HostedWorld.DATA);
    node.append(ONE, 10);
    node.run(() -> {
      node.log(ONE).incrementLogStartOffset(4);
      node.directories().of(node.directory(HostedWorld.DATA)).storeLogStarts();
    });
    node.kill();
    node.start();
    assertThat(node.log(ONE).logStartOffset()).isEqualTo(4);
    node.verify(ONE, 10);
  }

  /// All records of the leader are deleted, so the new replica has nothing to flush.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void anEmptyReplicaKeepsItsLeadersStartThroughAPowerFailure(long seed) {
    HostedWorld follower = new HostedWorld(seed);
    follower.start();
    follower.create(ONE, HostedWorld.DATA);
    follower.run(() -> follower.log(ONE).truncateFullyAndStartAt(12));

    follower.powerOff();
    follower.start();

    assertThat(follower.directories().log(ONE)).isNotNull();
    assertThat(follower.log(ONE).logEndOffset()).isEqualTo(12);
  }

  /// Else the new log, which ends below the old start, would be taken for one that lost its files.
  @Test
  void aTopicMadeAnewDoesNotInheritTheStart() {
    node.start();
    node.create(ONE, HostedWorld.DATA);
    node.append(ONE, 10);
    node.run(() -> {
      node.log(ONE).incrementLogStartOffset(9);
      node.directories().of(node.directory(HostedWorld.DATA)).storeLogStarts();
      node.directories().delete(ONE, new DeletionReason.Reassigned());
    });
    node.create(ONE, HostedWorld.DATA);
    node.append(ONE, 3);
    node.kill();
    node.start();
    assertThat(node.log(ONE).logStartOffset()).isZero();
    assertThat(node.log(ONE).logEndOffset()).isEqualTo(3);
  }
}
