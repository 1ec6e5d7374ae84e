package io.millrace.simulation.client.tier;

import io.millrace.runtime.Clock;
import io.millrace.runtime.World;
import io.millrace.simulation.audit.tier.EveryOffsetReadable;
import io.millrace.simulation.audit.tier.History;
import io.millrace.simulation.audit.tier.LatestValuesStay;
import io.millrace.simulation.audit.tier.NeverOutOfRange;
import io.millrace.simulation.audit.tier.SameCommittedRecords;
import io.millrace.simulation.audit.tier.StoreStallsNothing;
import io.millrace.simulation.audit.tier.TierFacts;
import io.millrace.simulation.audit.tier.TieredTopic;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.RestlessClient;
import io.millrace.simulation.client.transaction.Poll;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// Reads a tiered topic with `read_committed` from its start to its end, again and again. Some
/// passes ask a follower. After the others it searches for a record by its time.
public final class ColdReader extends RestlessClient {
  private static final int MAX_WAIT_MS = 200;
  private static final int SEARCH_MS = 1_000;
  private static final int MOST_BYTES = 4_000;
  private static final long PAUSE_NANOS = 3_000_000_000L;
  private static final int LEADER = -1;

  private final ClusterClient cluster;
  private final Clock clock;
  private final int brokers;
  private final TieredTopic topic;
  private final TierFacts facts;
  private final boolean auditing;
  private final List<Record> records = new ArrayList<>();

  /// The broker that this pass reads from, or [#LEADER].
  private int source = LEADER;

  private long position;
  private Errors last = Errors.NONE;

  /// @param auditing whether it makes one pass over a topic at rest, and then stops
  public ColdReader(
      World world, List<String> bootstrap, TieredTopic topic, TierFacts facts, boolean auditing) {
    this.cluster =
        new ClusterClient(
            world,
            world.loops().getFirst(),
            topic.topic() + (auditing ? "-auditor" : "-reader"),
            bootstrap);
    this.clock = world.clock();
    this.brokers = bootstrap.size();
    this.topic = topic;
    this.facts = facts;
    this.auditing = auditing;
  }

  @Override
  public void start() {
    cluster.loop().execute(this::begin);
  }

  private void begin() {
    records.clear();
    source =
        auditing || cluster.random().nextInt(4) > 0
            ? LEADER
            : 1 + cluster.random().nextInt(brokers);
    listOffset(
        ListOffsetsRequest.EARLIEST_TIMESTAMP,
        start -> {
          position = start;
          fetch();
        });
  }

  private void listOffset(long timestamp, LongConsumer then) {
    TopicPartition partition = topic.partition();
    ask(
        cluster.leader(partition),
        ApiKeys.LIST_OFFSETS,
        Requests.offset(
                partition,
                cluster.leaderEpoch(partition),
                timestamp,
                IsolationLevel.READ_UNCOMMITTED)
            .setTimeoutMs(SEARCH_MS),
        this::begin,
        answer -> {
          var found =
              ((ListOffsetsResponseData) answer).topics().getFirst().partitions().getFirst();
          last = Errors.forCode(found.errorCode());
          if (last == Errors.NONE) {
            then.accept(found.offset());
          } else {
            refresh(this::begin);
          }
        });
  }

  private void fetch() {
    TopicPartition partition = topic.partition();
    int broker = source == LEADER ? cluster.leader(partition) : source;
    boolean recent = facts.onlyStoreIsFoul(broker, topic, position, 0);
    Runnable again = source == LEADER ? this::fetch : this::begin;
    ask(
        broker,
        ApiKeys.FETCH,
        Requests.fetch(
            cluster,
            partition,
            position,
            1 + cluster.random().nextInt(MOST_BYTES),
            MAX_WAIT_MS,
            IsolationLevel.READ_COMMITTED),
        again,
        answer -> {
          long waitedNanos = cluster.broker(broker).waitedNanos();
          if (recent && facts.onlyStoreIsFoul(broker, topic, position, waitedNanos)) {
            StoreStallsNothing.fetched(facts.history(topic), broker, position, waitedNanos);
          }
          onFetched(
              broker,
              new Poll(
                  partition,
                  position,
                  ((FetchResponseData) answer).responses().getFirst().partitions().getFirst()),
              again);
        });
  }

  private void onFetched(int broker, Poll poll, Runnable again) {
    last = Errors.forCode(poll.data().errorCode());
    if (last == Errors.OFFSET_OUT_OF_RANGE && source == LEADER) {
      NeverOutOfRange.refused(facts.history(topic), broker, position);
      refresh(this::begin);
    } else if (last != Errors.NONE || !poll.isSound(cluster.name(), facts.mayBeCorrupt())) {
      refresh(again);
    } else {
      take(poll);
      if (auditing ? poll.isAtEnd() : position >= poll.data().lastStableOffset()) {
        end();
      } else if (position > poll.from()) {
        fetch();
      } else {
        cluster.later(this::fetch);
      }
    }
  }

  private void take(Poll poll) {
    History history = facts.history(topic);
    List<Record> committed = poll.committedRecords();
    if (topic.isCompacted()) {
      LatestValuesStay.fetched(
          history, position, poll.next(), committed, clock.wallMs() + facts.clocksApartMs());
    } else {
      EveryOffsetReadable.fetched(history, position, poll.all());
    }
    SameCommittedRecords.fetched(history, position, poll.next(), committed);
    records.addAll(committed);
    position = poll.next();
  }

  private void end() {
    if (auditing) {
      LatestValuesStay.check(facts.history(topic), records);
      stop();
    } else {
      cluster
          .loop()
          .schedule(
              cluster.random().nextLong(PAUSE_NANOS),
              source == LEADER && !records.isEmpty() ? this::search : this::begin);
    }
  }

  private void search() {
    Record sought = records.get(cluster.random().nextInt(records.size()));
    listOffset(
        sought.timestamp(),
        offset -> {
          EveryOffsetReadable.found(facts.history(topic), sought, offset);
          begin();
        });
  }

  private void ask(
      int broker, ApiKeys api, ApiMessage request, Runnable again, Consumer<ApiMessage> then) {
    if (isIdle()) {
      return;
    }
    if (!cluster.knows(broker)) {
      refresh(again);
      return;
    }
    cluster
        .broker(broker)
        .send(
            api,
            request,
            answer -> {
              if (answer == null) {
                refresh(again);
              } else {
                then.accept(answer);
              }
            });
  }

  private void refresh(Runnable then) {
    cluster.refresh(List.of(topic.topic()), _ -> cluster.later(then));
  }

  @Override
  public String toString() {
    return cluster.name() + " at " + position + (isIdle() ? ": idle" : ", last answer: " + last);
  }
}
