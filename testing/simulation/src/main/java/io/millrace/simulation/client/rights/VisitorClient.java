package io.millrace.simulation.client.rights;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.audit.RightsHeld;
import io.millrace.simulation.audit.RightsHeld.Sight;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.RestlessClient;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;

/// Reads what the lender writes, in fetch sessions and by fetches that wait for records, whether it
/// may at the moment or not. Lives on the lender's loop.
public final class VisitorClient extends RestlessClient {

  private static final int WAIT_MS = 400;
  private static final int MOST_BYTES = 100_000;

  private final EventLoop loop;
  private final ClusterClient cluster;
  private final TopicPartition partition;
  private final LenderClient lender;
  private final Sights sights;
  private int asked = -1;
  private int session;
  private int epoch;
  private long offset;
  private long read;
  private long refusals;

  /// @param name that it signs in with
  /// @param listeners where clients sign in
  VisitorClient(
      World world,
      List<String> listeners,
      String name,
      TopicPartition partition,
      LenderClient lender,
      Sights sights) {
    this.loop = world.loops().getFirst();
    this.cluster = ClusterClient.signedIn(world, loop, name, listeners);
    this.partition = partition;
    this.lender = lender;
    this.sights = sights;
  }

  @Override
  public void start() {
    loop.execute(this::refresh);
  }

  /// Learns where the brokers are, which everybody may.
  private void refresh() {
    cluster.refresh(List.of(partition.topic()), _ -> cluster.later(this::fetch));
  }

  private void fetch() {
    if (isIdle()) {
      return;
    }
    int leader = lender.leader();
    if (leader < 0 || !cluster.knows(leader)) {
      refresh();
      return;
    }
    if (leader != asked) {
      asked = leader;
      forgetSession();
    }
    Sight sight = sights.at(leader);
    cluster.broker(leader).send(ApiKeys.FETCH, request(), answer -> judge(leader, sight, answer));
  }

  private FetchRequestData request() {
    return new FetchRequestData()
        .setMaxWaitMs(WAIT_MS)
        .setMinBytes(1)
        .setMaxBytes(MOST_BYTES)
        .setSessionId(session)
        .setSessionEpoch(epoch)
        .setTopics(
            List.of(
                new FetchRequestData.FetchTopic()
                    .setTopicId(lender.cluster().topicId(partition.topic()))
                    .setPartitions(
                        List.of(
                            new FetchRequestData.FetchPartition()
                                .setPartition(partition.partition())
                                .setFetchOffset(offset)
                                .setPartitionMaxBytes(MOST_BYTES)))));
  }

  private void forgetSession() {
    session = FetchMetadata.INVALID_SESSION_ID;
    epoch = FetchMetadata.INITIAL_EPOCH;
  }

  private void judge(int broker, @Nullable Sight before, @Nullable ApiMessage answer) {
    if (!(answer instanceof FetchResponseData data) || data.errorCode() != Errors.NONE.code()) {
      forgetSession();
      cluster.later(this::fetch);
      return;
    }
    session = data.sessionId();
    epoch = session == FetchMetadata.INVALID_SESSION_ID ? 0 : FetchMetadata.nextEpoch(epoch);
    Sight now = sights.at(broker);
    boolean failed = false;
    for (FetchResponseData.FetchableTopicResponse topic : data.responses()) {
      for (FetchResponseData.PartitionData one : topic.partitions()) {
        failed |= one.errorCode() != Errors.NONE.code();
        if (one.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code()) {
          refusals++;
          RightsHeld.checkRefused(cluster.name(), before, now);
        }
        if (one.records() instanceof Records records) {
          read(records, now);
        }
      }
    }
    if (failed) {
      cluster.later(this::fetch);
    } else {
      loop.execute(this::fetch);
    }
  }

  /// A corrupt batch is left to others, and asked for again.
  private void read(Records records, @Nullable Sight now) {
    try {
      for (RecordBatch batch : records.batches()) {
        batch.ensureValid();
        for (Record record : batch) {
          RightsHeld.checkRead(cluster.name(), now, record.value().getLong());
          read++;
        }
        offset = batch.nextOffset();
      }
    } catch (CorruptRecordException e) {
      cluster.refresh(List.of(partition.topic()), _ -> {});
    }
  }

  long read() {
    return read;
  }

  long refusals() {
    return refusals;
  }

  @Override
  public String toString() {
    return cluster.name();
  }
}
