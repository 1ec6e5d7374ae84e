package io.millrace.admin.records.sendback;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.read.TopicReader;
import java.util.ArrayList;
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
/// format. It is also kept under the name of release 0.8, if the user has the ACL: a console of
/// that release, during an upgrade or after a rollback, would otherwise send the letters again.
final class SentLetters {
  private final DeadLetters letters;
  private final List<String> groups = new ArrayList<>();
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

  private void readGroup(Admin admin, String group)
      throws ExecutionException, InterruptedException {
    Map<Long, Map<Integer, OffsetAndMetadata>> pages = new HashMap<>();
    for (var main : commits(admin, group).entrySet()) {
      var offsets = new SentOffsets(main.getValue());
      boolean whole = true;
      for (long page : SentOffsets.listedPages(main.getValue())) {
        Map<Integer, OffsetAndMetadata> commits = pages.get(page);
        if (commits == null) {
          commits = commits(admin, pageGroup(group, page));
          pages.put(page, commits);
        }
        whole &=
            commits.get(main.getKey()) instanceof OffsetAndMetadata commit
                && offsets.load(page, commit);
      }
      of(main.getKey()).addAll(offsets);
      if (whole) {
        known.add(main.getKey());
      }
    }
  }

  private void readGroups(Admin admin) throws ExecutionException, InterruptedException {
    readGroup(admin, letters.group());
    groups.add(letters.group());
    try {
      readGroup(admin, letters.formerGroup());
      groups.add(letters.formerGroup());
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof GroupAuthorizationException)) {
        throw e;
      }
    }
  }

  boolean writesFormerGroup() {
    return groups.contains(letters.formerGroup());
  }

  void skipFormerGroup() {
    groups.remove(letters.formerGroup());
  }

  private void readQueryGroup(Admin admin) throws ExecutionException, InterruptedException {
    try {
      commits(admin, letters.formerGroup() + "." + Integer.toHexString(letters.search().hashCode()))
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

  private static String pageGroup(String group, long page) {
    return group + ".page-" + page;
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
    var pages = offsets.add(step.from(), step.until(), left);
    for (String group : groups) {
      pages.forEach(
          (page, commit) -> commits.put(pageGroup(group, page), Map.of(partition, commit)));
      commits.put(group, Map.of(partition, offsets.mainCommit()));
    }
    return commits;
  }
}
