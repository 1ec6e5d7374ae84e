package io.millrace.admin.records.search;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.view.TopicView;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// What a search asks for.
///
/// @param partitions none for all
/// @param firstOffset the least one that is asked for
/// @param lastOffset the largest
/// @param key that all must have; null where any will do
/// @param conditions that all must hold
public record Query(
    Set<Integer> partitions,
    long firstOffset,
    long lastOffset,
    @Nullable String key,
    List<Condition> conditions) {

  /// The OR of queries. It scans the smallest range that contains all of theirs.
  static Query anyOf(List<Query> queries) {
    if (queries.size() == 1) {
      return queries.getFirst();
    }
    Set<Integer> partitions = new HashSet<>();
    if (queries.stream().noneMatch(query -> query.partitions.isEmpty())) {
      queries.forEach(query -> partitions.addAll(query.partitions));
    }
    return new Query(
        partitions,
        queries.stream().mapToLong(Query::firstOffset).min().orElseThrow(),
        queries.stream().mapToLong(Query::lastOffset).max().orElseThrow(),
        null,
        List.of(new Condition.AnyOf(queries)));
  }

  boolean covers(StoredRecord record) {
    return (partitions.isEmpty() || partitions.contains(record.partition()))
        && record.offset() >= firstOffset
        && record.offset() <= lastOffset;
  }

  /// The partitions that it asks for, in order.
  ///
  /// @param count how many the topic has
  /// @throws CallFailure where it asks for another
  public List<Integer> partitionsOf(int count) throws CallFailure {
    for (int partition : partitions) {
      if (partition >= count) {
        throw CallFailure.badRequest(
            "Partition "
                + partition
                + " does not exist. The topic has the partitions 0 to "
                + (count - 1));
      }
    }
    return IntStream.range(0, count)
        .filter(partition -> partitions.isEmpty() || partitions.contains(partition))
        .boxed()
        .toList();
  }

  /// The first offset behind those that it asks for, in a partition with this end.
  public long until(long end) {
    return lastOffset < end ? lastOffset + 1 : end;
  }

  /// Whether any record of the topic matches, including its partition and offset.
  public boolean selects(StoredRecord record, TopicView view) {
    return covers(record) && matches(record, view);
  }

  /// Whether a record in its partitions and offsets holds what it asks for.
  public boolean matches(StoredRecord record, TopicView view) {
    return conditions.isEmpty() || matches(new Candidate(record, view));
  }

  boolean matches(Candidate candidate) {
    for (Condition condition : conditions) {
      if (!condition.holds(candidate)) {
        return false;
      }
    }
    return true;
  }
}
