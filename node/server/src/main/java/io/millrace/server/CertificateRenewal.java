package io.millrace.server;

import io.millrace.config.ConfigView;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import io.millrace.runtime.World;
import io.millrace.server.certificate.CertificateWatch;
import io.millrace.server.certificate.NodeRevocations;
import io.millrace.server.certificate.PeerTrial;
import java.util.concurrent.CompletableFuture;

/// Looks for new certificates and a new CRL: after each change of this node's own settings, also
/// where it brings no new value, and every ten seconds for files that were written anew.
///
/// Only one run is under way at a time, so a file on a hanging volume holds only one worker.
record CertificateRenewal(
    World world,
    ConfigView configs,
    ListenerSecurity security,
    NodeRevocations revocations,
    CertificateWatch watch,
    PeerTrial trial) {
  private static final long INTERVAL_MS = 10_000;

  /// @param loop that the intervals are counted on
  void begin(EventLoop loop) {
    var task = new PeriodicTask(world.workers(), world.clock(), () -> INTERVAL_MS, this::renew);
    configs.addCheck(proposed -> security.checkCertificates(proposed.values()));
    configs.addListener((_, _) -> task.runSoon());
    watch.logChanges();
    task.start(loop);
  }

  private void renew(Runnable done) {
    CompletableFuture<?> tried = CompletableFuture.completedFuture(null);
    try {
      security.renewCertificates(configs.current().values());
      tried = trial.run(security.listeners());
      revocations.reload(security.listeners());
      revocations.persist();
      watch.logChanges();
    } finally {
      var _ = tried.whenComplete((_, _) -> done.run());
    }
  }
}
