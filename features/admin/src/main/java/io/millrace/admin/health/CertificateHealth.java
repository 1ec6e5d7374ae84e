package io.millrace.admin.health;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.credential.CertificateStatus;
import io.millrace.admin.credential.CertificateStatus.Finding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/// Reports each finding about certificates once, with the nodes that have it.
final class CertificateHealth {
  static final String NAME = "certificates";
  private static final String REMEDY =
      "Install a valid certificate for that node's advertised host. Its log has the details";

  private CertificateHealth() {}

  static FeatureCheck<?, ?> check() {
    return new FeatureCheck<>(
        NAME,
        CertificateStatus.OPERATION,
        new Operation.NoParameters(),
        CertificateHealth::problems);
  }

  /// Whether this check was skipped only because a node runs an earlier release.
  static boolean isUnsupported(Diagnosis.Skipped skipped) {
    return skipped.check().equals(NAME)
        && (skipped.reason().equals(Observations.UNSUPPORTED)
            || skipped.reason().endsWith(ClusterReport.UNSUPPORTED));
  }

  /// The checks fail too if the client refuses the broker that it happens to ask.
  static void checkClient(HealthSnapshot snapshot, Findings findings) {
    if (snapshot.features().get(NAME) instanceof Observation.Unknown<?>(String reason)
        && reason.startsWith("SSL handshake failed")) {
      findings.add(
          Problem.of(
              ProblemKind.CERTIFICATE_INVALID,
              "this client refuses a broker's certificate: " + reason,
              REMEDY));
    }
  }

  private static List<Problem> problems(ClusterReport<CertificateStatus> report) {
    Map<Finding, List<Integer>> nodes = new LinkedHashMap<>();
    BiConsumer<Integer, Finding> add =
        (node, finding) -> nodes.computeIfAbsent(finding, _ -> new ArrayList<>()).add(node);
    report
        .brokers()
        .forEach((node, status) -> status.findings().forEach(it -> add.accept(node, it)));
    boolean hasRevocations = report.brokers().values().stream().anyMatch(it -> it.revoked() > 0);
    report
        .unavailable()
        .forEach((node, reason) -> {
          // A node whose certificate is refused cannot report that itself.
          if (reason.contains("certificate")) {
            add.accept(node, new Finding(true, reason, REMEDY));
          } else if (hasRevocations && reason.equals(ClusterReport.UNSUPPORTED)) {
            add.accept(
                node,
                new Finding(
                    false, "revoked certificates are still accepted", "Upgrade to release 0.8"));
          }
        });
    return nodes.entrySet().stream().map(it -> problem(it.getKey(), it.getValue())).toList();
  }

  private static Problem problem(Finding finding, List<Integer> nodes) {
    String ids = nodes.stream().map(String::valueOf).collect(Collectors.joining(", "));
    return Problem.of(
            finding.error() ? ProblemKind.CERTIFICATE_INVALID : ProblemKind.CERTIFICATE_WARNING,
            (nodes.size() == 1 ? "on node " : "on nodes ") + ids + ", " + finding.text(),
            finding.remedy())
        .at(nodes);
  }
}
