package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.image.TestImages;
import io.millrace.runtime.Connection;
import io.millrace.runtime.ConnectionHandler;
import io.millrace.runtime.ReceiveBuffer;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Whom a broker follows, and over which connection. While it leaves in a controlled shutdown:
/// nobody whose in-sync replicas it has left, everybody else as before.
class FollowingTest {

  private static final int HERE = InformedBroker.ID;
  private static final int LEADER = 2;
  private static final Uuid TOPIC = new Uuid(7, 7);

  private final VirtualWorld world = VirtualWorld.builder(1).build();
  private final InformedBroker broker;
  private int connections;
  private int everOpened;

  FollowingTest() throws IOException {
    broker = new InformedBroker(world, world.node("broker"), "PLAINTEXT");
  }

  @BeforeEach
  void aFollower() throws IOException {
    world.node("leader").network().listen("", InformedBroker.PORT, Counted::new);
    broker.learn(
        leader(),
        new TopicRecord().setName("t").setTopicId(TOPIC),
        TestImages.partition(TOPIC, 0, LEADER, HERE)
            .setDirectories(List.of(new Uuid(3, 5), InformedBroker.DIRECTORY_ID)));
    assertThat(connections).isOne();
  }

  @Test
  void itFollowsAsLongAsItIsInSync() {
    broker.partitions.depart();
    broker.learn(inSync(List.of(LEADER, HERE)));

    assertThat(connections).isOne();
  }

  @Test
  void itFollowsNoMoreWhereItHasLeft() {
    broker.partitions.depart();
    broker.learn(inSync(List.of(LEADER)));

    assertThat(connections).isZero();
  }

  @Test
  void whoOnlyLagsFollows() {
    broker.learn(inSync(List.of(LEADER)));

    assertThat(connections).isPositive();
  }

  /// A machine that lost its power has not closed its connections.
  @Test
  void theLeadersFormerProcessIsNotWaitedFor() {
    broker.learn(
        leader().setBrokerEpoch(7),
        new PartitionChangeRecord().setTopicId(TOPIC).setPartitionId(0).setLeader(LEADER));

    assertThat(everOpened).isEqualTo(2);
    assertThat(connections).isOne();
  }

  private static PartitionChangeRecord inSync(List<Integer> isr) {
    return new PartitionChangeRecord().setTopicId(TOPIC).setPartitionId(0).setIsr(isr);
  }

  private static RegisterBrokerRecord leader() {
    return InformedBroker.registration(LEADER, "leader", "PLAINTEXT");
  }

  /// Counts itself as long as it is open, and never answers.
  private final class Counted implements ConnectionHandler {

    @Override
    public void onOpen(Connection connection) {
      connections++;
      everOpened++;
    }

    @Override
    public int onReceive(ReceiveBuffer in) {
      in.readIndex(in.writeIndex());
      return 0;
    }

    @Override
    public void onReceiveComplete() {}

    @Override
    public void onWritable() {}

    @Override
    public void onClose(@Nullable Throwable cause) {
      connections--;
    }
  }
}
