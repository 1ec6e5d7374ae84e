package io.millrace.console.change;

import io.millrace.console.report.Reports;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The last changes in the audit files of all brokers. Each look asks for what is new since the one
/// before, so the changes of a broker stay while it is down. Belongs to one guard.
final class AuditFileEnds {

  private static final int MOST = 5_000;

  private final Reports reports;
  private final Map<Integer, Long> positions = new HashMap<>();
  private final List<Change> changes = new ArrayList<>();

  AuditFileEnds(Reports reports) {
    this.reports = reports;
  }

  /// The oldest first.
  List<Change> read() throws InterruptedException {
    reports
        .changes(positions)
        .forEach((broker, tail) -> {
          positions.put(broker, tail.position());
          tail.changes().stream().map(Change::of).filter(Objects::nonNull).forEach(changes::add);
        });
    changes.sort(Comparator.comparingLong(Change::at));
    changes.subList(0, Math.max(0, changes.size() - MOST)).clear();
    return List.copyOf(changes);
  }
}
