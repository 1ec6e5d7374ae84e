package io.millrace.admin.topic;

import io.millrace.admin.plan.Plan;
import io.millrace.admin.text.Counts;
import io.millrace.admin.text.ShellCommand;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DeleteRecordsResult;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;

/// Deletes the oldest records of partitions by advancing their log start offsets.
public record RecordDeletion(List<Trim> partitions) {
  /// The current and the new log start offset of a partition.
  public record Trim(TopicPartition partition, long from, long to) {
    public long records() {
      return to - from;
    }
  }

  public static RecordDeletion of(TargetOffsets offsets) {
    return new RecordDeletion(
        offsets.partitions().stream()
            .map(it -> new Trim(it, offsets.range(it).start(), offsets.resolve(it, null)))
            .toList());
  }

  public long records() {
    return partitions.stream().mapToLong(Trim::records).sum();
  }

  /// The plan of a deletion that covers all records of `topic`.
  public Plan planToEmpty(String topic) {
    String count = Counts.of(records(), "record");
    return new Plan(
        "Empty topic " + topic,
        List.of(
            new Plan.Row(
                topic,
                count,
                "0 records",
                "Settings and committed offsets are kept.",
                records() == 0 ? null : "Deletes " + count)),
        new ShellCommand("topic trim", topic)
            .option("--to-offset", -1)
            .flag("--execute")
            .toString(),
        topic,
        records() == 0 ? "The topic is already empty" : null);
  }

  /// The result covers only the partitions that have records to delete.
  public DeleteRecordsResult apply(Admin admin) {
    return admin.deleteRecords(
        partitions.stream()
            .filter(trim -> trim.records() > 0)
            .collect(
                Collectors.toMap(Trim::partition, trim -> RecordsToDelete.beforeOffset(trim.to))));
  }
}
