package io.millrace.toolkit.txn;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.client.Failures;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/// Finds transactions that a partition holds open and that no coordinator will end.
///
/// A coordinator adds a partition before its first record is taken, and forgets it after the marker
/// is written. So a transaction hangs that is open before and after its coordinator said that it
/// knows nothing of it. No age is needed for that.
public final class HangingTransactions {
  /// States in which the coordinator still owes partitions the end.
  private static final Set<TransactionState> OWING =
      Set.of(
          TransactionState.ONGOING,
          TransactionState.PREPARE_COMMIT,
          TransactionState.PREPARE_ABORT,
          TransactionState.PREPARE_EPOCH_FENCE);

  private final Admin admin;

  /// Partitions whose leaders did not tell.
  private final List<TopicPartition> silent = new ArrayList<>();

  public HangingTransactions(Admin admin) {
    this.admin = admin;
  }

  /// Looks at these topics, or at all if there are none. That includes internal topics: an open
  /// transaction in `__consumer_offsets` blocks its groups.
  public List<OpenTransaction> find(Collection<String> topics) {
    List<OpenTransaction> before = open(partitions(topics));
    if (before.isEmpty()) {
      return List.of();
    }
    Set<Long> producers = new HashSet<>();
    before.forEach(each -> producers.add(each.producer().producerId()));
    Map<Long, Set<TopicPartition>> owed = owed(producers);
    List<OpenTransaction> unknown =
        before.stream()
            .filter(each ->
                !owed.getOrDefault(each.producer().producerId(), Set.of())
                    .contains(each.partition()))
            .toList();
    if (unknown.isEmpty()) {
      return List.of();
    }
    List<OpenTransaction> after =
        open(unknown.stream().map(OpenTransaction::partition).distinct().toList());
    return unknown.stream()
        .filter(each -> after.stream().anyMatch(later -> isSame(each, later)))
        .toList();
  }

  public List<TopicPartition> silent() {
    return silent;
  }

  private static boolean isSame(OpenTransaction one, OpenTransaction other) {
    return one.partition().equals(other.partition())
        && one.producer().producerId() == other.producer().producerId()
        && one.startOffset() == other.startOffset();
  }

  private List<TopicPartition> partitions(Collection<String> topics) {
    Collection<String> names =
        topics.isEmpty()
            ? Failures.await(
                "topics", admin.listTopics(new ListTopicsOptions().listInternal(true)).names())
            : topics;
    List<TopicPartition> partitions = new ArrayList<>();
    var answers = admin.describeTopics(names).topicNameValues();
    for (String name : names) {
      TopicDescription topic = Failures.await("topic " + name, answers, name);
      for (TopicPartitionInfo info : topic.partitions()) {
        TopicPartition partition = new TopicPartition(name, info.partition());
        if (info.leader() == null) {
          silent.add(partition);
        } else {
          partitions.add(partition);
        }
      }
    }
    return partitions;
  }

  private List<OpenTransaction> open(Collection<TopicPartition> partitions) {
    List<OpenTransaction> open = new ArrayList<>();
    var answers = admin.describeProducers(partitions);
    for (TopicPartition partition : partitions) {
      try {
        for (ProducerState producer :
            Failures.await("producers of " + partition, answers.partitionResult(partition))
                .activeProducers()) {
          if (producer.currentTransactionStartOffset().isPresent()) {
            open.add(new OpenTransaction(partition, producer));
          }
        }
      } catch (CommandFailure _) {
        silent.add(partition);
      }
    }
    return open;
  }

  /// The partitions to which coordinators owe the end of a transaction, by producer id.
  private Map<Long, Set<TopicPartition>> owed(Set<Long> producers) {
    var options = new ListTransactionsOptions().filterProducerIds(producers);
    List<String> ids =
        Failures.await("transactions", admin.listTransactions(options).all()).stream()
            .filter(each -> OWING.contains(each.state()))
            .map(TransactionListing::transactionalId)
            .toList();
    Map<Long, Set<TopicPartition>> owed = new HashMap<>();
    for (TransactionDescription each : Transactions.describe(admin, ids).values()) {
      if (OWING.contains(each.state())) {
        owed.computeIfAbsent(each.producerId(), _ -> new HashSet<>())
            .addAll(each.topicPartitions());
      }
    }
    return owed;
  }
}
