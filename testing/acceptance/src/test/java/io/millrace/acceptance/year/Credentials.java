package io.millrace.acceptance.year;

import io.millrace.acceptance.harness.Clients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;

/// Leaked, renewed and replaced credentials. Each later audit tries the withdrawn ones again.
final class Credentials {
  static final String REVOKE = "secure/certificates.md#Revoke a certificate";

  private Credentials() {}

  static void changePassword(Site site, Runbook runbook) {
    site.applications.finish();
    site.withdrawn.add(site.applicationClients());
    site.password += "+";
    site.clusters()
        .forEach(it -> it.runWithInput(site.password, "user password " + Applications.USER));
  }

  static void removeUser(Site site, Runbook runbook) {
    site.primary.runWithInput("leaked", "user add alice");
    Clients alice = site.primary.withPassword("alice", "leaked");
    withdraw(site, alice, () -> runbook.run("user remove alice --disconnect"));
  }

  /// The applications get a new key, and their former one is revoked.
  static void revoke(Site site, Runbook runbook) throws IOException {
    Path leaked = copy(site, site.primary.certificate(Applications.USER));
    runbook.with("billing", Applications.USER).with("SERIAL", leaked).runOffline("cert create");
    redeploy(site);
    runbook.runOffline("cert list");
    Runnable revocation =
        () ->
            withdraw(
                site,
                site.primary.withCertificate(leaked),
                () -> runbook.runRepeatable("cert revoke"));
    if (site.sharedName == null) {
      revocation.run();
    } else {
      // The link may copy the revocation at once, so the mirror's connection must be open before.
      withdraw(
          site,
          site.mirror.withCertificate(leaked),
          () -> {
            revocation.run();
            site.mirror.run("cert revoke %s --execute", leaked);
          });
    }
  }

  /// The withdrawal must also end a connection that is open.
  private static void withdraw(Site site, Clients clients, Runnable withdrawal) {
    try (var consumer = clients.consumer()) {
      Wait.until("the credentials work", () -> !isRefused(consumer));
      withdrawal.run();
      Wait.until("the open connection is closed", () -> isCutOff(consumer));
    }
    site.withdrawn.add(clients);
  }

  static void renew(Site site, Runbook runbook) throws IOException {
    Cluster cluster = site.primary;
    Path former = copy(site, site.pick(cluster.hosts).properties().resolveSibling("node.pem"));
    runbook.runOffline("cert renew");
    cluster.installFiles();
    // The revocation needs consent as long as the node uses that certificate.
    var revocation = new Runbook(site, REVOKE).with("SERIAL", former);
    Wait.until(
        "the node has loaded its new certificate",
        () -> revocation.attempt("cert revoke"),
        it -> it.exitCode() == 0);
    site.withdrawn.add(cluster.withCertificate(former));
  }

  static void replaceCa(Site site, Runbook runbook) throws IOException {
    Cluster cluster = site.primary;
    Path former = copy(site, cluster.certificate("admin"));
    runbook.runOffline("cert ca add");
    cluster.installFiles();
    Links.updateTrust(site);
    redeploy(site);
    runWhenLoaded(site, runbook, "cert ca switch");
    if (!site.shape.passwords()) {
      runbook.runOffline("cert create");
    }
    redeploy(site);
    runWhenLoaded(site, runbook, "cert ca retire");
    Links.updateTrust(site, "--accept", "weakens-guarantee");
    site.withdrawn.add(cluster.withCertificate(former));
  }

  /// Repeats a command until all nodes have loaded their files, and installs the next ones.
  private static void runWhenLoaded(Site site, Runbook runbook, String command) throws IOException {
    Wait.until(
        "all nodes have loaded their files",
        () -> site.run(runbook.command(command), ""),
        it -> it.exitCode() == 0);
    site.primary.installFiles();
  }

  /// Restarts all clients, which read their files only when they are created.
  private static void redeploy(Site site) {
    site.applications.finish();
    site.primary.closeAdministrator();
    site.applications.start();
    site.applications.awaitWrites();
  }

  private static Path copy(Site site, Path file) throws IOException {
    Path copy = Files.createTempFile(site.directory, "former", ".pem");
    return Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
  }

  static void checkWithdrawn(Site site) {
    for (Clients clients : site.withdrawn) {
      Wait.until(
          "withdrawn credentials are refused",
          () -> {
            try (var consumer = clients.consumer()) {
              return isRefused(consumer);
            }
          });
    }
  }

  /// A resumed TLS session is closed after its handshake, which the client takes for an outage.
  private static boolean isCutOff(Consumer<?, ?> consumer) {
    try {
      consumer.listTopics(Duration.ofSeconds(5));
      return false;
    } catch (AuthenticationException | TimeoutException _) {
      return true;
    }
  }

  private static boolean isRefused(Consumer<?, ?> consumer) {
    try {
      consumer.listTopics();
      return false;
    } catch (AuthenticationException _) {
      return true;
    }
  }
}
