package io.millrace.benchmark.queue;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.wire.ControlConnection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;

/// A member of a share group on a single broker. It accepts each record explicitly with its next
/// fetch, and does not decode records, so that the load generator leaves the cores to the broker.
final class WireWorker implements AutoCloseable {
  /// The Java client's default.
  private static final int MAX_WAIT_MS = 500;

  /// `fetch.max.bytes`. At the default of 50 MiB, Kafka scans that much of the log for each fetch.
  private static final int MAX_BYTES = 1 << 20;

  private final ControlConnection connection;
  private final Topic topic;
  private final String group;
  private final String member = Uuid.randomUuid().toString();
  private List<ShareFetchResponseData.AcquiredRecords> held = List.of();

  private int memberEpoch;
  private int sessionEpoch;
  private long heartbeatNanos = System.nanoTime();

  WireWorker(InetSocketAddress address, Topic topic, String group) throws IOException {
    this.topic = topic;
    this.group = group;
    connection = new ControlConnection(address);
  }

  void heartbeat() throws IOException {
    var request =
        new ShareGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId(member)
            .setMemberEpoch(memberEpoch)
            .setSubscribedTopicNames(memberEpoch == 0 ? List.of(topic.name()) : null);
    var response =
        (ShareGroupHeartbeatResponseData) connection.ask(ApiKeys.SHARE_GROUP_HEARTBEAT, request);
    require(response.errorCode());
    memberEpoch = response.memberEpoch();
    heartbeatNanos = System.nanoTime() + MILLISECONDS.toNanos(response.heartbeatIntervalMs());
  }

  /// Returns the number of records whose acceptance the broker has confirmed.
  long fetch(int maxRecords) throws IOException {
    if (System.nanoTime() - heartbeatNanos >= 0) {
      heartbeat();
    }
    var partition = new ShareFetchRequestData.FetchPartition();
    long accepted = 0;
    for (var range : held) {
      // The Java client also sends one type for a run of equal acknowledgements.
      partition
          .acknowledgementBatches()
          .add(
              new ShareFetchRequestData.AcknowledgementBatch()
                  .setFirstOffset(range.firstOffset())
                  .setLastOffset(range.lastOffset())
                  .setAcknowledgeTypes(List.of(AcknowledgeType.ACCEPT.id)));
      accepted += range.lastOffset() - range.firstOffset() + 1;
    }
    var fetched = new ShareFetchRequestData.FetchTopic().setTopicId(topic.id());
    fetched.partitions().add(partition);
    var request =
        new ShareFetchRequestData()
            .setGroupId(group)
            .setMemberId(member)
            .setShareSessionEpoch(sessionEpoch++)
            .setMaxWaitMs(MAX_WAIT_MS)
            .setMinBytes(1)
            .setMaxBytes(MAX_BYTES)
            .setMaxRecords(maxRecords)
            .setBatchSize(maxRecords)
            .setShareAcquireMode((byte) (maxRecords == 1 ? 1 : 0));
    request.topics().add(fetched);
    var response = (ShareFetchResponseData) connection.ask(ApiKeys.SHARE_FETCH, request);
    require(response.errorCode());
    held = List.of();
    for (var each : response.responses()) {
      var result = each.partitions().getFirst();
      require(result.errorCode());
      require(result.acknowledgeErrorCode());
      held = result.acquiredRecords();
    }
    return accepted;
  }

  private static void require(short error) {
    if (error != 0) {
      throw new LoadException("a worker got " + Errors.forCode(error));
    }
  }

  @Override
  public void close() throws IOException {
    try (connection) {
      memberEpoch = ShareGroupHeartbeatRequest.LEAVE_GROUP_MEMBER_EPOCH;
      heartbeat();
    }
  }
}
