package io.millrace.simulation.model;

import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.program.Step;
import io.millrace.simulation.scenario.FaultLog.Restore;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/// If a mirror has evidence that its source's disks were restored, its report is incomplete.
/// Evidence is a record that the source has lost, or lasting contact between the backup and the
/// restore.
final class RestoresAreReported {
  /// An idle controller's write interval, plus the link's interval between comparisons.
  private static final long CONTACT_NANOS = 8 * Step.SECOND;

  private record Mirror(String cluster, String link, String source) {}

  private final Map<Mirror, NavigableSet<Long>> contacts = new LinkedHashMap<>();

  void onStatus(String cluster, long safeNanos, LinkStatus link) {
    contacts
        .computeIfAbsent(
            new Mirror(cluster, link.link().name(), link.link().remote()), _ -> new TreeSet<>())
        .add(safeNanos);
  }

  void check(FinalState end) {
    if (end.operator.any(it -> it.is("links/delete", "links/resume"))) {
      return;
    }
    contacts.forEach((mirror, times) -> {
      if (end.view(mirror.cluster).reports().get(mirror.link) instanceof LinkReport report
          && report.complete()
          && end.faults
              .diskRestores(mirror.source)
              .anyMatch(it -> hasLostRecord(end, mirror, it) || remembersContact(end, times, it))) {
        throw new InvariantBroken(
            RestoresAreReported.class,
            "the report of " + mirror + " is complete, although its source was restored");
      }
    });
  }

  private static boolean hasLostRecord(FinalState end, Mirror mirror, Restore restore) {
    return end.operator.switches().isEmpty()
        && end.clients.items.values().stream()
            .anyMatch(item ->
                item.write().cluster.equals(mirror.source)
                    && restore.undoes(item.write().beganNanos)
                    && end.view(mirror.cluster).saved(item));
  }

  /// Another fault may have erased the mirror's memory, or stopped the source's controller.
  private static boolean remembersContact(
      FinalState end, NavigableSet<Long> times, Restore restore) {
    List<Long> undone = times.stream().filter(restore::undoes).toList();
    return end.faults.all().count() == 1
        && !undone.isEmpty()
        && undone.getLast() - undone.getFirst() > CONTACT_NANOS;
  }
}
