package io.millrace.console.change;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.report.AuditTail;
import io.millrace.console.call.Coverage;
import io.millrace.console.report.Reports;
import java.util.HashMap;
import java.util.Map;

/// The last changes in the audit files of all brokers. Each look asks for what is new since the one
/// before, so the changes of a broker stay while it is down. Belongs to one guard.
final class AuditFileEnds {

  private final Reports reports;
  private final Map<Integer, Long> positions = new HashMap<>();
  private final RecentChanges changes;

  AuditFileEnds(Reports reports, RecentChanges changes) {
    this.changes = changes;
    this.reports = reports;
  }

  Coverage read() throws InterruptedException {
    ClusterReport<AuditTail> report = reports.changes(positions);
    report
        .brokers()
        .forEach((broker, tail) -> {
          positions.put(broker, tail.position());
          tail.changes().forEach(changes::add);
          if (!Boolean.FALSE.equals(tail.truncated())) {
            changes.onTruncated();
          }
        });
    return Coverage.without(report.unavailable().keySet());
  }
}
