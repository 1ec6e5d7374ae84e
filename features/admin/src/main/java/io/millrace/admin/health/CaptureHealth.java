package io.millrace.admin.health;

import io.millrace.admin.report.CaptureHeartbeat;
import io.millrace.admin.report.ConnectReport;
import io.millrace.admin.text.ShellWords;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Reports change data captures that Connect shows as running, but that do not deliver changes.
final class CaptureHealth {
  /// Without Millrace's plug-in, an idle MariaDB capture has a heartbeat only every 48 s.
  static final long MAX_AGE_MS = 60_000;

  private CaptureHealth() {}

  static Stream<Problem> problems(Collection<ConnectReport> reports) {
    return reports.stream()
        .flatMap(report -> report.runningCaptures().stream())
        .distinct()
        .sorted()
        .flatMap(capture ->
            reports.stream()
                .flatMap(report -> report.heartbeats().stream())
                .filter(
                    it -> it.partition().topic().equals(capture + CaptureHeartbeat.TOPIC_SUFFIX))
                .min(Comparator.comparingLong(CaptureHealth::ageMs))
                .filter(it -> it.problem() != null || ageMs(it) > MAX_AGE_MS)
                .map(it -> problem(capture, it))
                .stream());
  }

  private static long ageMs(CaptureHeartbeat heartbeat) {
    return Objects.requireNonNullElse(heartbeat.ageMs(), Long.MAX_VALUE);
  }

  private static Problem problem(String capture, CaptureHeartbeat latest) {
    return Problem.of(
            ProblemKind.CDC_STALLED,
            "capture %s is stalled (%s), according to its heartbeat topic"
                .formatted(
                    capture,
                    Objects.requireNonNullElse(latest.problem(), "no heartbeat for over a minute")),
            "see the cause: millrace cdc status " + ShellWords.word(capture))
        .on(List.of(latest.partition()));
  }
}
