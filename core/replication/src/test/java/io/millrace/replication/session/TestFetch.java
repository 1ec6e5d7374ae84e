package io.millrace.replication.session;

import io.millrace.replication.partition.ReadRequest.Isolation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.requests.FetchMetadata;

/// A Fetch request for partitions of one topic.
final class TestFetch implements FetchParams {

  private final int sessionId;
  private final int epoch;
  private final Map<Integer, PartitionData> partitions = new LinkedHashMap<>();
  private final List<Integer> forgotten = new ArrayList<>();

  int replicaId = -1;
  int leaderEpoch = -1;
  boolean topicIds = true;
  long authorizationVersion;

  TestFetch(int sessionId, int epoch) {
    this.sessionId = sessionId;
    this.epoch = epoch;
  }

  static TestFetch newSession(int... indexes) {
    return new TestFetch(0, FetchMetadata.INITIAL_EPOCH).with(indexes);
  }

  static TestFetch sessionless(int... indexes) {
    return new TestFetch(0, FetchMetadata.FINAL_EPOCH).with(indexes);
  }

  TestFetch with(int... indexes) {
    for (int index : indexes) {
      at(index, 0);
    }
    return this;
  }

  TestFetch at(int index, long offset) {
    partitions.computeIfAbsent(index, _ -> new PartitionData()).fetchOffset = offset;
    return this;
  }

  TestFetch startingAt(int index, long logStartOffset) {
    partitions.get(index).logStartOffset = logStartOffset;
    return this;
  }

  TestFetch forgetting(int index) {
    forgotten.add(index);
    return this;
  }

  TestFetch from(int replica) {
    replicaId = replica;
    return this;
  }

  @Override
  public int sessionId() {
    return sessionId;
  }

  @Override
  public int sessionEpoch() {
    return epoch;
  }

  @Override
  public int replicaId() {
    return replicaId;
  }

  @Override
  public boolean usesTopicIds() {
    return topicIds;
  }

  @Override
  public Isolation isolation() {
    return fromFollower() ? Isolation.LOG_END : Isolation.HIGH_WATERMARK;
  }

  @Override
  public boolean leaderOnly() {
    return true;
  }

  @Override
  public boolean offersPipelining() {
    return false;
  }

  @Override
  public long authorizationVersion() {
    return authorizationVersion;
  }

  @Override
  public boolean needsRefresh() {
    return false;
  }

  @Override
  public boolean hasPartitions() {
    return !partitions.isEmpty();
  }

  @Override
  public void visitPartitions(Visitor visitor) {
    PartitionKey key = new PartitionKey();
    key.setTopicId(1, 2);
    partitions.forEach((index, data) -> {
      key.setIndex(index);
      data.currentLeaderEpoch = leaderEpoch;
      visitor.onPartition(key, data);
    });
    for (int index : forgotten) {
      key.setIndex(index);
      visitor.onForgotten(key);
    }
  }
}
