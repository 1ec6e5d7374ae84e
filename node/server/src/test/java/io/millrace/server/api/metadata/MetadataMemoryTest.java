package io.millrace.server.api.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import io.millrace.network.request.connection.ApiCaller;
import io.millrace.security.Authorization;
import io.millrace.server.api.TestCluster;
import io.millrace.server.api.TopicCreation;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.junit.jupiter.api.Test;

/// A client that asks for thousands of topics that do not exist costs others no collections.
class MetadataMemoryTest {

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final short VERSION = 13;
  private static final int TOPICS = 4_000;

  /// What is said of it in the response, and a few numbers.
  private static final int BYTES_A_TOPIC = 60;

  /// An object for each, too.
  private static final int BYTES_AN_ID = 200;

  private final TestCluster cluster = new TestCluster().withBroker(1, false);
  private final Request request = ApiCaller.ofBroker().request(ApiKeys.METADATA, VERSION);
  private final ByteBuffer sent = ByteBuffer.allocate(1 << 20);

  /// Writes the response as a connection does.
  private final Responder responder =
      new Responder() {
        @Override
        public void respond(ApiMessage response) {
          ObjectSerializationCache cache = new ObjectSerializationCache();
          assertThat(response.size(cache, VERSION)).isLessThan(sent.capacity());
          response.write(new ByteBufferAccessor(sent.clear()), cache, VERSION);
        }

        @Override
        public void fail(Throwable cause) {
          throw new AssertionError(cause);
        }
      };

  private long allocated(List<MetadataRequestTopic> topics) {
    byte[] received =
        MessageUtil.toByteBufferAccessor(
                new MetadataRequestData().setTopics(topics).setAllowAutoTopicCreation(false),
                VERSION)
            .buffer()
            .array();
    MetadataHandler handler =
        new MetadataHandler(
            cluster.view,
            Authorization.ALLOW_ALL,
            cluster.configs,
            new TopicCreation(
                (_, _) -> {
                  throw new AssertionError("nothing is made");
                },
                cluster.view,
                cluster.configs));
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 20; i++) {
      long before = THREADS.getCurrentThreadAllocatedBytes();
      MetadataQuestion question =
          (MetadataQuestion)
              handler.decode(ApiKeys.METADATA, VERSION, ByteBuffer.wrap(received)).data();
      handler.handle(request, question, responder);
      least = Math.min(least, THREADS.getCurrentThreadAllocatedBytes() - before);
    }
    assertThat(sent.position()).isGreaterThan(TOPICS * 20);
    return least;
  }

  @Test
  void missingNamesTakeLittle() {
    List<MetadataRequestTopic> names =
        IntStream.range(0, TOPICS)
            .mapToObj(i -> new MetadataRequestTopic().setName("no-" + i))
            .toList();

    assertThat(allocated(names)).isLessThan(TOPICS * BYTES_A_TOPIC);
  }

  @Test
  void unknownIdsTakeLittle() {
    List<MetadataRequestTopic> ids =
        IntStream.range(0, TOPICS)
            .mapToObj(i -> new MetadataRequestTopic().setName(null).setTopicId(new Uuid(1, i)))
            .toList();

    assertThat(allocated(ids)).isLessThan(TOPICS * BYTES_AN_ID);
  }
}
