package io.millrace.server.certificate;

import io.millrace.admin.credential.CertificateStatus;
import io.millrace.admin.credential.CertificateStatus.Finding;
import io.millrace.admin.credential.CertificateStatus.InUse;
import io.millrace.network.request.connection.RequestPath;
import io.millrace.runtime.Clock;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.server.certificate.CertificateChecks.Clients;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports the results of a running node's [CertificateChecks] to `health`, the log and the
/// metrics. Thread-safe.
public final class CertificateWatch implements MetricSource {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateWatch.class);

  private final CertificateChecks checks;
  private final RequestPath path;
  private final Clock clock;
  private volatile Clients clients = new Clients();
  private List<Finding> logged = List.of();

  public CertificateWatch(CertificateChecks checks, RequestPath path, Clock clock) {
    this.checks = checks;
    this.path = path;
    this.clock = clock;
  }

  @Override
  public void refresh(Runnable then) {
    if (checks.listeners().isEmpty()) {
      then.run();
      return;
    }
    var found = new Clients();
    path.forEachCertificate(
        found::add,
        () -> {
          clients = found;
          then.run();
        });
  }

  /// @param executor verifies signatures, so it should not be a connection loop
  public CompletionStage<CertificateStatus> status(Executor executor) {
    var scanned = new CompletableFuture<Void>();
    refresh(() -> scanned.complete(null));
    return scanned.thenApplyAsync(_ -> checks.status(clients, clock.wallMs()), executor);
  }

  /// Logs each new finding about the node itself. Blocks.
  public synchronized void logChanges() {
    List<Finding> findings = checks.findings(clock.wallMs());
    findings.stream()
        .filter(it -> !logged.contains(it))
        .forEach(it -> LOG.warn("TLS: {}. {}", it.text(), it.remedy()));
    logged = findings;
  }

  @Override
  public void write(MetricSink out) {
    CertificateStatus status = checks.status(clients, clock.wallMs());
    out.family(
        "millrace_certificate_expiry_timestamp_seconds",
        MetricSink.Kind.GAUGE,
        "When a certificate expires. Its holder is the node, a CA, or one of the 20 connected clients that expire first.");
    for (InUse it : status.certificates()) {
      out.sample(
          it.expiresMs() / 1_000.0,
          "holder",
          it.holder().name().toLowerCase(Locale.ROOT),
          "subject",
          it.subject(),
          "serial",
          it.serial(),
          "issuer",
          it.issuer());
    }
  }
}
