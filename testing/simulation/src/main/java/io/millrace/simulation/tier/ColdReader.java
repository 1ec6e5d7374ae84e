package io.millrace.simulation.tier;

import io.millrace.simulation.audit.tier.EveryOffsetReadable;
import io.millrace.simulation.audit.tier.History;
import io.millrace.simulation.audit.tier.LatestValuesStay;
import io.millrace.simulation.audit.tier.NeverOutOfRange;
import io.millrace.simulation.audit.tier.SameCommittedRecords;
import io.millrace.simulation.audit.tier.StoreStallsNothing;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.transaction.Poll;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;

/// Reads a tiered partition with `read_committed` from its start to its end, and compares each
/// response with the history. It then searches for one of the records by its time.
final class ColdReader {
  private static final int MAX_WAIT_MS = 200;
  private static final int SEARCH_MS = 1_000;
  private static final int MAX_BYTES = 4_000;
  private static final int LEADER = -1;

  private final TieredWork work;
  private final ClusterClient cluster;
  private String state = "has not begun";
  private boolean progressed;
  private boolean stopped;

  ColdReader(TieredWork work, ClusterClient cluster) {
    this.work = work;
    this.cluster = cluster;
  }

  /// Reads random partitions. One pass in four asks a random broker instead of the leader.
  void readAgainAndAgain(long maxPauseNanos, int brokers) {
    var random = cluster.random();
    Runnable next = () -> readAgainAndAgain(maxPauseNanos, brokers);
    cluster
        .loop()
        .schedule(
            random.nextLong(maxPauseNanos),
            () -> {
              List<History> histories = work.probe.completeHistories();
              if (!stopped && histories.isEmpty()) {
                next.run();
              } else if (!stopped) {
                int source = random.nextInt(4) > 0 ? LEADER : 1 + random.nextInt(brokers);
                new Pass(histories.get(random.nextInt(histories.size())), source, next).retry();
              }
            });
  }

  /// Reads a partition that gets no more records, and stops.
  ColdReader readOnce(History history) {
    var pass = new Pass(history, LEADER, this::stop);
    pass.isFinal = true;
    cluster.loop().execute(pass::retry);
    return this;
  }

  void stop() {
    stopped = true;
  }

  boolean isStopped() {
    return stopped;
  }

  boolean hasProgressed() {
    return progressed || stopped;
  }

  @Override
  public String toString() {
    return cluster.name() + " " + state;
  }

  private final class Pass {
    private final History history;
    private final TopicIdPartition id;
    private final TopicPartition partition;
    private final int source;
    private final Runnable then;
    private final List<Record> records = new ArrayList<>();
    private boolean isFinal;
    private long position;

    Pass(History history, int source, Runnable then) {
      this.history = history;
      this.id = history.id();
      this.partition = id.topicPartition();
      this.source = source;
      this.then = then;
      this.position = history.startOffset();
    }

    void retry() {
      cluster.refresh(List.of(id.topic()), _ -> cluster.later(this::fetch));
    }

    private void onFailure() {
      if (source == LEADER) {
        retry();
      } else {
        then.run();
      }
    }

    private void fetch() {
      int broker = source == LEADER ? cluster.leader(partition) : source;
      boolean local = work.isOnlyStoreFaulty(broker, partition, position, 0);
      int maxBytes = 1 + cluster.random().nextInt(MAX_BYTES);
      var request =
          Requests.fetch(
              cluster, partition, position, maxBytes, MAX_WAIT_MS, IsolationLevel.READ_COMMITTED);
      request.topics().getFirst().setTopicId(id.topicId());
      send(
          broker,
          request,
          response -> {
            long waitedNanos = cluster.broker(broker).waitedNanos();
            var data = ((FetchResponseData) response).responses().getFirst().partitions();
            var poll = new Poll(partition, position, data.getFirst());
            if (local
                && poll.next() > position
                && work.isOnlyStoreFaulty(broker, partition, position, waitedNanos)) {
              StoreStallsNothing.fetched(history, broker, position, waitedNanos);
            }
            onFetched(broker, poll);
          });
    }

    private void onFetched(int broker, Poll poll) {
      Errors error = Errors.forCode(poll.data().errorCode());
      state = "at " + position + " got " + error;
      if (error == Errors.OFFSET_OUT_OF_RANGE && source == LEADER) {
        NeverOutOfRange.refused(history, broker, position);
        records.clear();
        position = history.startOffset();
      }
      if (error != Errors.NONE || !poll.isSound(cluster.name(), work.mayBeCorrupt())) {
        onFailure();
        return;
      }
      check(poll);
      progressed |= poll.next() > position;
      position = poll.next();
      // Compaction may have removed the last stable batches.
      if (history.mustHaveRecords(position, poll.data().lastStableOffset())
          || (position > poll.from() && position < poll.data().lastStableOffset())) {
        cluster.loop().execute(this::fetch);
      } else if (isFinal) {
        LatestValuesStay.check(history, records, position);
        then.run();
      } else if (source == LEADER && !records.isEmpty()) {
        search(records.get(cluster.random().nextInt(records.size())));
      } else {
        then.run();
      }
    }

    private void check(Poll poll) {
      List<Record> committed = poll.committedRecords();
      if (history.settings().wasCompacted()) {
        LatestValuesStay.fetched(history, position, poll.next(), committed, work.probe.latestMs());
      } else {
        EveryOffsetReadable.fetched(history, position, poll.all());
      }
      SameCommittedRecords.fetched(history, position, poll.next(), committed);
      records.addAll(committed);
    }

    private void search(Record sought) {
      int epoch = cluster.leaderEpoch(partition);
      send(
          cluster.leader(partition),
          Requests.offset(partition, epoch, sought.timestamp(), IsolationLevel.READ_UNCOMMITTED)
              .setTimeoutMs(SEARCH_MS),
          response -> {
            var found = ((ListOffsetsResponseData) response).topics().getFirst().partitions();
            if (found.getFirst().errorCode() == Errors.NONE.code()) {
              EveryOffsetReadable.found(history, sought, found.getFirst().offset());
            }
            then.run();
          });
    }

    /// Ends the pass once the topic is deleted, or the log rewound.
    private void send(int broker, ApiMessage request, Consumer<ApiMessage> onResponse) {
      if (stopped || !work.probe.isComplete(history)) {
        then.run();
      } else if (!cluster.knows(broker)) {
        onFailure();
      } else {
        cluster
            .broker(broker)
            .send(
                ApiKeys.forId(request.apiKey()),
                request,
                response -> {
                  if (response == null || !work.probe.isComplete(history)) {
                    onFailure();
                  } else {
                    onResponse.accept(response);
                  }
                });
      }
    }
  }
}
