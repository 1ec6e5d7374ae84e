package io.millrace.linking.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.Test;

class MetadataParserTest {
  private static final short VERSION = 12;

  private final MetadataParser parser = new MetadataParser();
  private final ByteBuffer receiveBuffer = ByteBuffer.allocate(1024);

  @Test
  void parsesAnUnchangedResponseOnce() {
    MetadataResponseData first = receive(orders(5, 0, 1));
    assertThat(receive(new MetadataResponseData()).topics()).isEmpty();
    assertThat(receive(orders(5, 0, 1))).isSameAs(first);
  }

  @Test
  void detectsANewLeaderEpochInAReusedBuffer() {
    receive(orders(5, 0, 1));
    assertThat(receive(orders(6, 0, 1))).isEqualTo(orders(6, 0, 1));
  }

  @Test
  void sortsPartitions() {
    assertThat(receive(orders(5, 2, 0, 1))).isEqualTo(orders(5, 0, 1, 2));
  }

  private MetadataResponseData receive(MetadataResponseData response) {
    receiveBuffer.clear().put(MessageUtil.toByteBufferAccessor(response, VERSION).buffer());
    return parser.parse(VERSION, receiveBuffer.flip());
  }

  private static MetadataResponseData orders(int leaderEpoch, int... partitions) {
    var topic = new MetadataResponseTopic().setName("orders");
    for (int index : partitions) {
      topic
          .partitions()
          .add(
              new MetadataResponsePartition().setPartitionIndex(index).setLeaderEpoch(leaderEpoch));
    }
    var response = new MetadataResponseData();
    response.topics().add(topic);
    return response;
  }
}
