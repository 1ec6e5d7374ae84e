package io.millrace.server.balancer;

import io.millrace.log.hosted.LogDirectory;
import io.millrace.metadata.controller.DiskSurveys;
import io.millrace.peer.WireTags;
import io.millrace.replication.partition.Partition;
import io.millrace.spi.BrokerContext;
import io.millrace.spi.FeatureInstance;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// A broker's side of a [DiskSurvey].
///
/// A report is a sequence of broker ids, each followed by a DescribeLogDirs response. The
/// reporter's own directories have a tagged field with their free space floor. A replica that is
/// elected, but waits to compare its log, has an empty tagged field.
///
/// @param ownDirectories blocks
public record DiskReporter(
    BrokerContext broker, Supplier<DescribeLogDirsResponseData> ownDirectories)
    implements FeatureInstance {

  private static final short VERSION = 5;

  @Override
  public void start() {
    broker.quorum().lifecycle().onDiskSurvey(this::collect);
  }

  private void collect(DiskSurveys.Request request) {
    List<Integer> others = request.brokers().stream().filter(it -> it != broker.nodeId()).toList();
    new DirectorySurvey(broker.brokers(), broker.world().internalLoop())
        .ask(
            broker.quorum().image(),
            others,
            responses -> broker.world().workers().execute(() -> report(request, responses)));
  }

  private void report(
      DiskSurveys.Request request, Map<Integer, DescribeLogDirsResponseData> responses) {
    DescribeLogDirsResponseData own = ownDirectories.get();
    var directories = broker.partitions().directories();
    for (DescribeLogDirsResult result : own.results()) {
      if (directories.directory(result.logDir()) instanceof LogDirectory directory) {
        long floorBytes = directories.of(directory).space().floorBytes();
        byte[] field = ByteBuffer.allocate(Long.BYTES).putLong(floorBytes).array();
        result.unknownTaggedFields().add(new RawTaggedField(WireTags.FREE_SPACE_FLOOR, field));
      }
      markUnconfirmedLeaders(result);
    }
    responses.put(broker.nodeId(), own);
    broker.quorum().lifecycle().report(new DiskSurveys.Report(request.id(), encode(responses)));
  }

  private void markUnconfirmedLeaders(DescribeLogDirsResult directory) {
    var table = broker.partitions().table();
    for (var topic : directory.topics()) {
      for (var replica : topic.partitions()) {
        var id = new TopicPartition(topic.name(), replica.partitionIndex());
        if (table.partition(id) instanceof Partition hosted && hosted.comparison().isWaiting()) {
          replica
              .unknownTaggedFields()
              .add(new RawTaggedField(WireTags.UNCONFIRMED_LEADER, new byte[0]));
        }
      }
    }
  }

  static boolean isUnconfirmedLeader(DescribeLogDirsPartition replica) {
    return replica.unknownTaggedFields().stream()
        .anyMatch(it -> it.tag() == WireTags.UNCONFIRMED_LEADER);
  }

  /// -1 if another broker has reported on this one's behalf.
  static long floorBytes(DescribeLogDirsResult directory) {
    return directory.unknownTaggedFields().stream()
        .filter(it -> it.tag() == WireTags.FREE_SPACE_FLOOR && it.size() == Long.BYTES)
        .mapToLong(it -> ByteBuffer.wrap(it.data()).getLong())
        .findAny()
        .orElse(-1);
  }

  private static ByteBuffer encode(Map<Integer, DescribeLogDirsResponseData> responses) {
    List<ByteBuffer> parts = new ArrayList<>();
    responses.forEach((id, response) -> {
      parts.add(ByteBuffer.allocate(Integer.BYTES).putInt(0, id));
      parts.add(MessageUtil.toByteBufferAccessor(response, VERSION).buffer());
    });
    var out = ByteBuffer.allocate(parts.stream().mapToInt(ByteBuffer::remaining).sum());
    parts.forEach(out::put);
    return out.flip();
  }

  static Map<Integer, DescribeLogDirsResponseData> decode(ByteBuffer in) {
    Map<Integer, DescribeLogDirsResponseData> responses = new TreeMap<>();
    while (in.hasRemaining()) {
      responses.put(
          in.getInt(), new DescribeLogDirsResponseData(new ByteBufferAccessor(in), VERSION));
    }
    return responses;
  }
}
