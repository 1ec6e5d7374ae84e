package io.millrace.replication.report;

import static io.millrace.replication.partition.TwoDirectories.ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.controller.ControllerReply;
import io.millrace.replication.partition.TwoDirectories;
import io.millrace.virtual.VirtualWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AssignReplicasToDirsRequestData;
import org.apache.kafka.common.message.AssignReplicasToDirsResponseData;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.PartitionRegistration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// When the controller hears of a replica that does not lie where the metadata has it.
final class PlacementReportsTest {

  private static final Uuid GONE = new Uuid(9, 9);
  private static final Uuid HOME = TwoDirectories.idOf(TwoDirectories.FIRST);
  private static final int NOBODY = -1;
  private static final Uuid OTHERS = new Uuid(8, 8);
  private static final ClusterImage OTHER_IS_WHOLE = brokers(OTHERS);
  private static final ClusterImage OTHER_IS_NEW = brokers(new Uuid(7, 7));

  private final VirtualWorld world = VirtualWorld.builder(1).build();
  private final List<Uuid> told = new ArrayList<>();
  private TwoDirectories broker;
  private PlacementReports reports;

  @BeforeEach
  void open() throws Exception {
    broker = TwoDirectories.start(world);
    reports =
        new PlacementReports(
            1,
            new ControllerReports(
                1,
                () -> 7,
                (request, _, loop, onReply) -> {
                  ((AssignReplicasToDirsRequestData) request)
                      .directories()
                      .forEach(directory -> told.add(directory.id()));
                  loop.execute(() ->
                      onReply.accept(
                          new ControllerReply.Answered(new AssignReplicasToDirsResponseData())));
                },
                broker.node.loops().getFirst()));
  }

  private static ClusterImage brokers(Uuid directoryOfOther) {
    return new ClusterImage(Map.of(1, broker(1, HOME), 2, broker(2, directoryOfOther)), Map.of());
  }

  private static BrokerRegistration broker(int id, Uuid directory) {
    return new BrokerRegistration.Builder().setId(id).setDirectories(List.of(directory)).build();
  }

  private static TopicsImage ledBy(int leader) {
    return partition(leader, new int[] {1, 2}, new int[0]);
  }

  private static TopicsImage lastLedBy(int broker) {
    return partition(NOBODY, new int[0], new int[] {broker});
  }

  private static TopicsImage partition(int leader, int[] inSync, int[] lastKnown) {
    PartitionRegistration registration =
        new PartitionRegistration.Builder()
            .setReplicas(new int[] {1, 2})
            .setDirectories(new Uuid[] {GONE, OTHERS})
            .setIsr(inSync)
            .setLastKnownElr(lastKnown)
            .setLeader(leader)
            .setLeaderRecoveryState(LeaderRecoveryState.RECOVERED)
            .setLeaderEpoch(0)
            .setPartitionEpoch(0)
            .build();
    return TopicsImage.EMPTY.including(
        new TopicImage(ID.topic(), ID.topicId(), Map.of(ID.partition(), registration)));
  }

  private List<Uuid> told() {
    world.runFor(1_000_000_000);
    return told;
  }

  @Test
  void aReplicaMadeAnewIsToldOfWhenAnotherLeads() {
    reports.onHosted(broker.partition(), GONE, false);
    reports.onImage(ledBy(NOBODY), OTHER_IS_WHOLE, true);
    assertThat(told()).isEmpty();
    reports.onImage(ledBy(2), OTHER_IS_WHOLE, true);
    reports.onImage(ledBy(2), OTHER_IS_WHOLE, true);
    assertThat(told()).containsExactly(HOME);
  }

  /// Who has just been started first sees metadata of long ago.
  @Test
  void aLeaderOfBeforeTheRegistrationDoesNotCount() {
    reports.onHosted(broker.partition(), GONE, false);
    reports.onImage(ledBy(2), OTHER_IS_WHOLE, false);
    reports.onImage(ledBy(NOBODY), OTHER_IS_WHOLE, true);
    assertThat(told()).isEmpty();
  }

  @Test
  void whereAllDisksAreNewAnUncleanElectionFindsAReplica() {
    reports.onHosted(broker.partition(), GONE, false);
    reports.onImage(lastLedBy(2), OTHER_IS_WHOLE, true);
    assertThat(told()).isEmpty();
    reports.onImage(lastLedBy(2), OTHER_IS_NEW, true);
    assertThat(told()).containsExactly(HOME);
  }

  /// The other broker's directory may only be offline, and come back with everything.
  @Test
  void aReplicaMadeAnewIsNeverElectedAsTheLastKnownLeader() {
    reports.onHosted(broker.partition(), GONE, false);
    reports.onImage(lastLedBy(1), OTHER_IS_NEW, true);
    reports.onImage(ledBy(NOBODY), OTHER_IS_NEW, true);
    assertThat(told()).isEmpty();
  }

  @Test
  void theOnlyReplicaHasNobodyToWaitFor() {
    reports.onHosted(broker.partition(), GONE, true);
    assertThat(told()).containsExactly(HOME);
  }

  @Test
  void aReplicaThatWasLeftToTheBrokerIsToldOfAtOnce() {
    reports.onHosted(broker.partition(), DirectoryId.UNASSIGNED, false);
    assertThat(told()).containsExactly(HOME);
  }

  @Test
  void whereTheMetadataIsRightNothingIsSaid() {
    reports.onHosted(broker.partition(), HOME, false);
    reports.onHosted(broker.partition(), DirectoryId.MIGRATING, false);
    reports.onImage(ledBy(2), OTHER_IS_WHOLE, true);
    assertThat(told()).isEmpty();
  }

  @Test
  void aReplicaThatHasLeftIsForgotten() {
    reports.onHosted(broker.partition(), GONE, false);
    reports.forget(broker.partition());
    reports.onImage(ledBy(2), OTHER_IS_WHOLE, true);
    assertThat(told()).isEmpty();
  }
}
