package io.millrace.server;

import io.millrace.config.ConfigView;
import io.millrace.config.EffectiveConfig;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import io.millrace.runtime.World;
import io.millrace.server.certificate.CertificateWatch;
import io.millrace.server.certificate.NodeRevocations;

/// Looks for new certificates and a new CRL: after each change of this node's own settings, also
/// where it brings no new value, and every ten seconds for files that were written anew.
record CertificateRenewal(
    World world,
    ConfigView configs,
    ListenerSecurity security,
    NodeRevocations revocations,
    CertificateWatch watch)
    implements ConfigView.Listener {

  private static final long INTERVAL_MS = 10_000;

  /// @param loop that the intervals are counted on
  void begin(EventLoop loop) {
    configs.addCheck(proposed -> security.checkCertificates(proposed.values()));
    configs.addListener(this);
    watch.logChanges();
    new PeriodicTask(INTERVAL_MS, this::renew).start(loop);
  }

  @Override
  public void onConfig(EffectiveConfig before, EffectiveConfig now) {
    renew();
  }

  private void renew() {
    world
        .workers()
        .execute(() -> {
          security.renewCertificates(configs.current().values());
          revocations.reloadCrl(security.listeners());
          revocations.persist();
          watch.logChanges();
        });
  }
}
