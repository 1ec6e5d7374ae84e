package io.millrace.acceptance.parity;

import static java.util.stream.Collectors.toSet;

import io.millrace.acceptance.parity.Observation.Kind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// How far the clients of a running scenario have come.
record Progress(Scenario scenario, List<Observation> observations) {

  /// The producers that have an older record pending, or no acknowledgement for one sent since this
  /// time, and the groups that have not read such a record from each original partition.
  List<String> waitingClients(long sinceMs) {
    Set<String> waiting = new TreeSet<>();
    scenario.producers().forEach(it -> waiting.add(it.name()));
    for (GroupSpec group : scenario.groups()) {
      for (Scenario.Topic topic : scenario.topics()) {
        for (int partition = 0; partition < topic.replicas().size(); partition++) {
          waiting.add(group.name() + " " + topic.name() + " " + partition);
        }
      }
    }
    Set<String> recent = new HashSet<>();
    Map<String, String> olderPending = new HashMap<>();
    for (Observation send : observed(Kind.SENT).toList()) {
      if (send.timeMs() >= sinceMs) {
        recent.add(send.detail());
      } else {
        olderPending.put(send.detail(), send.client());
      }
    }
    Stream.of(Kind.ACKED, Kind.ABORTED, Kind.FAILED)
        .flatMap(this::observed)
        .forEach(it -> olderPending.remove(it.detail()));
    observed(Kind.ACKED)
        .filter(it -> recent.contains(it.detail()))
        .forEach(it -> waiting.remove(it.client()));
    observed(Kind.READ)
        .filter(it -> it.timeMs() >= sinceMs)
        .filter(it -> recent.contains(StoredRecord.parse(it.detail()).value()))
        .forEach(
            it -> waiting.remove(it.client() + " " + StoredRecord.parse(it.detail()).partition()));
    waiting.addAll(olderPending.values());
    return List.copyOf(waiting);
  }

  boolean producersAreDone() {
    return observed(Kind.DONE).count() == scenario.producers().size();
  }

  /// Whether each group has received the last record of each partition, if it can be expected to.
  boolean groupsHaveRead(List<StoredRecord> stored) {
    return scenario.groups().stream().allMatch(it -> it.skipsByDesign() || hasRead(it, stored));
  }

  private boolean hasRead(GroupSpec group, List<StoredRecord> stored) {
    Set<StoredRecord> read =
        observed(Kind.READ)
            .filter(it -> it.client().equals(group.name()))
            .map(it -> StoredRecord.parse(it.detail()))
            .collect(toSet());
    Map<String, StoredRecord> last = new HashMap<>();
    stored.forEach(record -> last.put(record.partition(), record));
    last.values().removeIf(group::mayOverlook);
    if (group.fromEnd()) {
      // It may have discovered a new partition after the last record.
      last.keySet().retainAll(read.stream().map(StoredRecord::partition).collect(toSet()));
    }
    return read.containsAll(last.values());
  }

  private Stream<Observation> observed(Kind kind) {
    return observations.stream().filter(it -> it.kind() == kind);
  }
}
