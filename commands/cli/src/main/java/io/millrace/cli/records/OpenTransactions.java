package io.millrace.cli.records;

import io.millrace.toolkit.Console;
import io.millrace.toolkit.client.DeadlineAdmin;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/// Tells the user when `consume` has ended at an open transaction, which also hides the committed
/// records after it.
final class OpenTransactions {
  private static final int TIMEOUT_MS = 2_000;
  private static final int SHOWN = 5;

  private OpenTransactions() {}

  /// @param ends the offsets at which reading has stopped
  static void note(Console console, Map<String, Object> config, Map<TopicPartition, Long> ends) {
    if (ends.isEmpty()) {
      return;
    }
    try (Admin admin = DeadlineAdmin.create(config)) {
      // In this order, a record that arrives in between does not look hidden.
      var written = latest(admin, ends, IsolationLevel.READ_UNCOMMITTED);
      var stable = latest(admin, ends, IsolationLevel.READ_COMMITTED);
      List<String> blocked =
          ends.entrySet().stream()
              .filter(end ->
                  stable.get(end.getKey()) instanceof ListOffsetsResultInfo open
                      && written.get(end.getKey()) instanceof ListOffsetsResultInfo last
                      && open.offset() == end.getValue()
                      && last.offset() > end.getValue())
              .map(end -> end.getKey() + " at offset " + end.getValue())
              .sorted()
              .toList();
      if (!blocked.isEmpty()) {
        console.note(
            "An open transaction hides the later records of "
                + blocked.stream().limit(SHOWN).collect(Collectors.joining(", "))
                + (blocked.size() > SHOWN ? " and " + (blocked.size() - SHOWN) + " more" : "")
                + "; see millrace txn list");
      }
    } catch (ExecutionException _) {
      // The output is complete up to the requested end all the same.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static Map<TopicPartition, ListOffsetsResultInfo> latest(
      Admin admin, Map<TopicPartition, Long> ends, IsolationLevel isolation)
      throws ExecutionException, InterruptedException {
    Map<TopicPartition, OffsetSpec> latest =
        ends.keySet().stream().collect(Collectors.toMap(it -> it, _ -> OffsetSpec.latest()));
    return admin
        .listOffsets(latest, new ListOffsetsOptions(isolation).timeoutMs(TIMEOUT_MS))
        .all()
        .get();
  }
}
