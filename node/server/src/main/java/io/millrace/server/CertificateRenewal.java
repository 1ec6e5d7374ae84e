package io.millrace.server;

import io.millrace.config.ConfigView;
import io.millrace.config.EffectiveConfig;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import io.millrace.runtime.World;

/// Looks for new certificates: after each change of this node's own settings, also where it brings
/// no new value, and each minute for files that were written anew.
final class CertificateRenewal implements ConfigView.Listener {

  private static final long INTERVAL_MS = 60_000;

  private final World world;
  private final ConfigView configs;
  private final ListenerSecurity security;

  private CertificateRenewal(World world, ConfigView configs, ListenerSecurity security) {
    this.world = world;
    this.configs = configs;
    this.security = security;
  }

  /// @param loop that the minutes are counted on
  static void begin(World world, EventLoop loop, ConfigView configs, ListenerSecurity security) {
    if (security.hasTls()) {
      CertificateRenewal renewal = new CertificateRenewal(world, configs, security);
      configs.addCheck(proposed -> security.checkCertificates(proposed.values()));
      configs.addListener(renewal);
      new PeriodicTask(INTERVAL_MS, renewal::renew).start(loop);
    }
  }

  @Override
  public void onConfig(EffectiveConfig before, EffectiveConfig now) {
    renew();
  }

  private void renew() {
    world.workers().execute(() -> security.renewCertificates(configs.current().values()));
  }
}
