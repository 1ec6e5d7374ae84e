package io.millrace.admin.records.sendback;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.read.TopicReader;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;

/// The stored progress of a dead-letter topic, which all queries share. [SentOffsets] has the
/// format.
final class SentLetters {
  private final DeadLetters letters;
  private final Map<Integer, SentOffsets> partitions = new HashMap<>();

  /// What release 0.8 has covered with the same query. It had a group for each.
  private final Map<Integer, SentOffsets> byQuery = new HashMap<>();

  /// The partitions whose progress has not expired, not even in part.
  private final Set<Integer> known = new HashSet<>();

  private SentLetters(DeadLetters letters) {
    this.letters = letters;
  }

  static SentLetters read(Admin admin, DeadLetters letters)
      throws CallFailure, InterruptedException {
    var sent = new SentLetters(letters);
    try {
      sent.readGroups(admin);
      if (!letters.search().isEmpty()) {
        sent.readQueryGroup(admin);
      }
      return sent;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof GroupAuthorizationException
          ? letters.lacksGroupAcl()
          : new CallFailure(
              503, "Cannot determine which records were already sent back: " + e.getCause());
    }
  }

  private void readGroups(Admin admin) throws ExecutionException, InterruptedException {
    Map<Long, Map<Integer, OffsetAndMetadata>> pages = new HashMap<>();
    for (var main : commits(admin, letters.group()).entrySet()) {
      var offsets = new SentOffsets(main.getValue());
      partitions.put(main.getKey(), offsets);
      known.add(main.getKey());
      for (long page : SentOffsets.listedPages(main.getValue())) {
        Map<Integer, OffsetAndMetadata> commits = pages.get(page);
        if (commits == null) {
          commits = commits(admin, pageGroup(page));
          pages.put(page, commits);
        }
        if (!(commits.get(main.getKey()) instanceof OffsetAndMetadata commit)
            || !offsets.load(page, commit)) {
          known.remove(main.getKey());
        }
      }
    }
  }

  private void readQueryGroup(Admin admin) throws ExecutionException, InterruptedException {
    try {
      commits(admin, letters.group() + "." + Integer.toHexString(letters.search().hashCode()))
          .forEach((partition, commit) -> byQuery.put(partition, new SentOffsets(commit)));
    } catch (ExecutionException e) {
      // Without that ACL, this user could not run the query with 0.8.
      if (!(e.getCause() instanceof GroupAuthorizationException)) {
        throw e;
      }
    }
  }

  private Map<Integer, OffsetAndMetadata> commits(Admin admin, String group)
      throws ExecutionException, InterruptedException {
    Map<Integer, OffsetAndMetadata> commits = new HashMap<>();
    admin
        .listConsumerGroupOffsets(group)
        .partitionsToOffsetAndMetadata()
        .get()
        .forEach((partition, commit) -> {
          if (partition.topic().equals(letters.from()) && commit != null) {
            commits.put(partition.partition(), commit);
          }
        });
    return commits;
  }

  private String pageGroup(long page) {
    return letters.group() + ".page-" + page;
  }

  SentOffsets of(int partition) {
    return partitions.computeIfAbsent(partition, _ -> new SentOffsets());
  }

  boolean knowsAll(Collection<Integer> asked) {
    return known.containsAll(asked);
  }

  /// Where reading continues, from `offset` on.
  long next(int partition, long offset) {
    return letters.again() ? offset : of(partition).next(offset);
  }

  /// Whether a letter that matches the query is left out, because it has been sent.
  boolean excludes(StoredRecord letter) {
    return !letters.again()
        && (of(letter.partition()).contains(letter.offset())
            || (byQuery.get(letter.partition()) instanceof SentOffsets earlier
                && earlier.contains(letter.offset())));
  }

  /// Notes that a step is done, except for the offsets in `left`.
  ///
  /// @return the commits that store this, by group
  Map<String, Map<TopicPartition, OffsetAndMetadata>> add(TopicReader.Range step, List<Long> left) {
    var partition = new TopicPartition(letters.from(), step.partition());
    SentOffsets offsets = of(step.partition());
    Map<String, Map<TopicPartition, OffsetAndMetadata>> commits = new TreeMap<>();
    offsets
        .add(step.from(), step.until(), left)
        .forEach((page, commit) -> commits.put(pageGroup(page), Map.of(partition, commit)));
    commits.put(letters.group(), Map.of(partition, offsets.mainCommit()));
    return commits;
  }
}
