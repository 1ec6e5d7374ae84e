package io.millrace.toolkit.txn;

import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;

/// What coordinators say of transactions.
public final class Transactions {
  private static final Comparator<TopicPartition> ORDER =
      Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

  private Transactions() {}

  /// By transactional id; without those that were forgotten meanwhile.
  public static Map<String, TransactionDescription> describe(Admin admin, Collection<String> ids) {
    Map<String, TransactionDescription> found = new LinkedHashMap<>();
    if (ids.isEmpty()) {
      return found;
    }
    var answers = admin.describeTransactions(ids);
    for (String id : ids) {
      var answer = answers.description(id);
      if (!Failures.failedWith(TransactionalIdNotFoundException.class, Map.of(id, answer), id)) {
        found.put(id, Failures.await("transaction " + id, answer));
      }
    }
    return found;
  }

  /// For how long it has been open; -1 where it is not.
  public static long openMs(TransactionDescription transaction) {
    long startMs = transaction.transactionStartTimeMs().orElse(-1);
    return startMs < 0 || transaction.topicPartitions().isEmpty()
        ? -1
        : Math.max(0, System.currentTimeMillis() - startMs);
  }

  public static List<String> partitions(TransactionDescription transaction) {
    return transaction.topicPartitions().stream().sorted(ORDER).map(Object::toString).toList();
  }

  public static Map<String, Object> json(String id, TransactionDescription transaction) {
    return Json.object(
        "transactional_id", id,
        "state", transaction.state().toString(),
        "coordinator", transaction.coordinatorId(),
        "producer_id", transaction.producerId(),
        "producer_epoch", transaction.producerEpoch(),
        "timeout_ms", transaction.transactionTimeoutMs(),
        "open_ms", openMs(transaction),
        "partitions", partitions(transaction));
  }
}
