package io.millrace.server.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.balance.TrafficMeter;
import io.millrace.admin.balance.Volume;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// What is made of the brokers' answers.
class DiskUsageTest {

  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
  private static final long SECOND = 1_000_000_000;

  private final TrafficMeter meter = new TrafficMeter();

  @Test
  void theLargestReplicaIsThePartitionsSize() {
    DiskUsage usage =
        DiskUsage.of(Map.of(1, answer(directory(500)), 2, answer(directory(700))), 0, meter);

    assertThat(usage.bytes(ORDERS)).isEqualTo(700);
    assertThat(usage.bytes(new TopicPartition("orders", 1))).isZero();
    assertThat(usage.disks().get(1)).isEqualTo(new Volume(10_000, 4_000));
    assertThat(usage.missingBytes(ORDERS, 1)).isEqualTo(200);
  }

  @Test
  void copiesUnderWayAndDeadDirectoriesDoNotCount() {
    DescribeLogDirsResult copy = directory(900);
    copy.topics().getFirst().partitions().getFirst().setIsFutureKey(true);
    DescribeLogDirsResult dead = directory(900).setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());

    DiskUsage usage = DiskUsage.of(Map.of(1, answer(directory(500), copy, dead)), 0, meter);

    assertThat(usage.bytes(ORDERS)).isEqualTo(500);
    assertThat(usage.disks().get(1)).isEqualTo(new Volume(10_000, 4_000));
  }

  @Test
  void twoLooksTellTheTraffic() {
    DiskUsage.of(Map.of(1, answer(directory(500))), 0, meter);
    DiskUsage later = DiskUsage.of(Map.of(1, answer(directory(1_500))), 10 * SECOND, meter);

    assertThat(later.bytesPerSecond().applyAsLong(ORDERS)).isEqualTo(100);
  }

  private static DescribeLogDirsResponseData answer(DescribeLogDirsResult... directories) {
    return new DescribeLogDirsResponseData().setResults(List.of(directories));
  }

  private static DescribeLogDirsResult directory(long size) {
    return new DescribeLogDirsResult()
        .setTotalBytes(10_000)
        .setUsableBytes(4_000)
        .setTopics(
            List.of(
                new DescribeLogDirsTopic()
                    .setName("orders")
                    .setPartitions(
                        List.of(
                            new DescribeLogDirsPartition()
                                .setPartitionIndex(0)
                                .setPartitionSize(size)))));
  }
}
