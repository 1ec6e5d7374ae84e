package io.millrace.linking.cut;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/// A source cluster as lists of events. Producers write, commit group offsets, abort and restart,
/// and coordinators write markers, in random interleavings.
final class SourceModel {

  static final List<TopicPartition> DATA =
      IntStream.range(0, 4).mapToObj(index -> new TopicPartition("orders", index)).toList();
  static final TopicPartition OFFSETS = new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, 0);
  private static final int PRODUCERS = 4;

  static final class Txn {
    final int producer;
    final Map<TopicPartition, List<Integer>> records = new LinkedHashMap<>();
    final Map<TopicPartition, Integer> markers = new LinkedHashMap<>();
    boolean committed;
    CommittedOffset input;

    Txn(int producer) {
      this.producer = producer;
    }
  }

  final Map<TopicPartition, List<LogEvent>> logs = new LinkedHashMap<>();
  final List<Txn> transactions = new ArrayList<>();
  private final List<ArrayDeque<Runnable>> steps = new ArrayList<>();
  private final short[] epochs = new short[PRODUCERS];
  private final Random random;
  private final boolean ambiguous;

  /// @param ambiguous whether markers are repeated, and partitions are listed without records
  SourceModel(Random random, boolean ambiguous) {
    this.random = random;
    this.ambiguous = ambiguous;
    for (int producer = 0; producer < PRODUCERS; producer++) {
      steps.add(new ArrayDeque<>());
      logs.put(stateLog(producer), new ArrayList<>());
    }
    logs.put(OFFSETS, new ArrayList<>());
    DATA.forEach(partition -> logs.put(partition, new ArrayList<>()));
  }

  static String transactionalId(int producer) {
    return "producer-" + producer;
  }

  private static TopicPartition stateLog(int producer) {
    return new TopicPartition(Topic.TRANSACTION_STATE_TOPIC_NAME, producer % 3);
  }

  void step() {
    int producer = random.nextInt(PRODUCERS);
    if (steps.get(producer).isEmpty()) {
      plan(new Txn(producer), steps.get(producer));
    }
    steps.get(producer).remove().run();
  }

  void finishTransactions() {
    steps.forEach(queue -> queue.forEach(Runnable::run));
    steps.forEach(ArrayDeque::clear);
  }

  private void plan(Txn txn, ArrayDeque<Runnable> queue) {
    transactions.add(txn);
    boolean reusesEpoch = txn.producer % 2 == 1;
    if (!reusesEpoch || random.nextInt(20) == 0) {
      epochs[txn.producer]++;
    }
    Set<TopicPartition> partitions = new LinkedHashSet<>();
    for (int i = random.nextInt(1, 5); i > 0; i--) {
      TopicPartition partition = anyPartition();
      partitions.add(partition);
      queue.add(() -> write(txn, partition, new LogEvent.Data(end(partition), txn.producer)));
    }
    if (ambiguous && random.nextInt(30) == 0) {
      partitions.add(anyPartition());
    }
    if (random.nextBoolean()) {
      partitions.add(OFFSETS);
      queue.add(() -> {
        TopicPartition input = DATA.get(txn.producer);
        txn.input =
            new CommittedOffset(
                "group", input.topic(), input.partition(), lastStableOffset(input), 0, "");
        write(txn, OFFSETS, new LogEvent.OffsetCommit(end(OFFSETS), txn.producer, txn.input));
      });
    }
    List<TopicPartition> listed = new ArrayList<>(partitions);
    Collections.shuffle(listed, random);
    var producer = new ProducerEpoch(txn.producer, epochs[txn.producer]);
    String id = transactionalId(txn.producer);
    List<LogEvent> state = logs.get(stateLog(txn.producer));
    if (random.nextInt(5) > 0) {
      queue.add(() -> {
        txn.committed = true;
        state.add(new LogEvent.PrepareCommit(state.size(), id, producer, reusesEpoch, listed));
      });
    }
    for (TopicPartition partition : listed) {
      for (int i = ambiguous && random.nextInt(30) == 0 ? 2 : 1; i > 0; i--) {
        queue.add(() -> {
          txn.markers.putIfAbsent(partition, end(partition));
          logs.get(partition).add(new LogEvent.Marker(end(partition), producer, txn.committed));
        });
      }
    }
    queue.add(() -> state.add(new LogEvent.OtherState(state.size(), id)));
  }

  private TopicPartition anyPartition() {
    return DATA.get(random.nextInt(DATA.size()));
  }

  private void write(Txn txn, TopicPartition partition, LogEvent event) {
    txn.records.computeIfAbsent(partition, _ -> new ArrayList<>()).add(end(partition));
    logs.get(partition).add(event);
  }

  /// Keeps only the last state of each transactional id.
  void compactState() {
    List<LogEvent> log = logs.get(stateLog(random.nextInt(PRODUCERS)));
    Set<String> seen = new TreeSet<>();
    for (int offset = log.size() - 1; offset >= 0; offset--) {
      if ((log.get(offset) instanceof LogEvent.PrepareCommit prepare
              && !seen.add(prepare.transactionalId()))
          || (log.get(offset) instanceof LogEvent.OtherState other
              && !seen.add(other.transactionalId()))) {
        log.set(offset, new LogEvent.Gap(offset));
      }
    }
  }

  int end(TopicPartition partition) {
    return logs.get(partition).size();
  }

  Map<TopicPartition, Long> ends() {
    return logs.keySet().stream()
        .collect(Collectors.toMap(partition -> partition, partition -> (long) end(partition)));
  }

  int lastStableOffset(TopicPartition partition) {
    return transactions.stream()
        .filter(txn -> txn.records.containsKey(partition) && !txn.markers.containsKey(partition))
        .mapToInt(txn -> txn.records.get(partition).getFirst())
        .min()
        .orElse(end(partition));
  }
}
