package io.millrace.simulation.model;

import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.program.Step;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// If a mirror has evidence that its source's disks were restored, its report is incomplete.
/// Evidence is a record that the source has lost, or lasting contact between the backup and the
/// restore.
final class RestoresAreReported {
  /// An idle controller's write interval, plus the link's interval between comparisons.
  private static final long CONTACT_NANOS = 8 * Step.SECOND;

  private record Mirror(String cluster, String link, String source) {}

  private final Map<String, List<RestoreWindow>> restores = new TreeMap<>();
  private final Map<Mirror, NavigableSet<Long>> contacts = new LinkedHashMap<>();

  void add(String cluster, List<RestoreWindow> all) {
    restores.put(cluster, all);
  }

  void onStatus(String cluster, long askedNanos, LinkStatus link) {
    contacts
        .computeIfAbsent(
            new Mirror(cluster, link.link().name(), link.link().remote()), _ -> new TreeSet<>())
        .add(OperatorHistory.safeBefore(askedNanos, link));
  }

  boolean mayHaveDestroyed(Write write) {
    return of(write.cluster).anyMatch(it -> it.mayUndo(write));
  }

  /// Healing deletes the remote segments of a diverged tail. A restore to the time before needs
  /// them again, and also undoes the side topic.
  boolean mayHaveUndoneHealing(String cluster, OperatorHistory operator) {
    return of(cluster)
        .anyMatch(restore ->
            operator.any(
                it -> it.isFailover() && !it.isAt(cluster) && it.sentNanos < restore.toNanos()));
  }

  void check(FinalState end) {
    if (end.operator.any(it -> it.is("links/delete", "links/resume"))) {
      return;
    }
    contacts.forEach((mirror, times) -> {
      if (end.view(mirror.cluster).reports().get(mirror.link) instanceof LinkReport report
          && report.complete()
          && of(mirror.source)
              .anyMatch(it -> hasLostRecord(end, mirror, it) || remembersContact(end, times, it))) {
        throw new InvariantBroken(
            RestoresAreReported.class,
            "the report of " + mirror + " is complete, although its source was restored");
      }
    });
  }

  private static boolean hasLostRecord(FinalState end, Mirror mirror, RestoreWindow restore) {
    return end.operator.switches().isEmpty()
        && end.clients.items.values().stream()
            .anyMatch(item ->
                item.write().cluster.equals(mirror.source)
                    && restore.undoes(item.write().beganNanos)
                    && end.view(mirror.cluster).saved(item));
  }

  /// Another fault may have erased the mirror's memory, or stopped the source's controller.
  private static boolean remembersContact(
      FinalState end, NavigableSet<Long> times, RestoreWindow restore) {
    List<Long> undone = times.stream().filter(restore::undoes).toList();
    return end.program.steps().stream().filter(Step::isFault).count() == 1
        && !undone.isEmpty()
        && undone.getLast() - undone.getFirst() > CONTACT_NANOS;
  }

  Stream<RestoreWindow> of(String cluster) {
    return restores.getOrDefault(cluster, List.of()).stream();
  }
}
