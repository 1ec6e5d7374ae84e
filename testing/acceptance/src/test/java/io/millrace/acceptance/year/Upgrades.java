package io.millrace.acceptance.year;

import java.util.Comparator;

/// Rolling restarts with another version.
final class Upgrades {
  static final String ROLLING = "operate/upgrade.md#Rolling upgrade";

  private Upgrades() {}

  static void upgrade(Site site, Runbook runbook) {
    roll(site, Version.CURRENT, site.primary.hosts.size());
    runbook.run("health --strict");
  }

  /// Rolls some or all nodes back, and upgrades them again.
  static void rollBack(Site site, Runbook runbook) {
    roll(site, Version.PREVIOUS, 1 + site.random.nextInt(site.primary.hosts.size()));
    Audit.checkApplications(site);
    site.applications.start();
    upgrade(site, new Runbook(site, ROLLING));
  }

  private static void roll(Site site, Version version, int nodes) {
    var runbook = new Runbook(site, ROLLING);
    for (Host host :
        site.primary.hosts.stream()
            .filter(it -> it.version != version)
            .sorted(Comparator.comparing(it -> !it.controller))
            .limit(nodes)
            .toList()) {
      host.version = version;
      runbook.with("server.properties", host.properties());
      host.command(runbook.command("start -c")).run().expectSuccess();
      Failures.restart(site, runbook, host);
    }
  }
}
