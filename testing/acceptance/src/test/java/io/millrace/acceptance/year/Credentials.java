package io.millrace.acceptance.year;

import io.millrace.acceptance.harness.Clients;
import java.util.List;
import org.apache.kafka.common.errors.AuthenticationException;

/// Changes of passwords and certificates.
final class Credentials {
  private Credentials() {}

  static void changePassword(Site site, Runbook runbook) {
    site.applications.finish();
    Clients former = site.applicationClients();
    site.password += "+";
    for (Cluster cluster : site.clusters()) {
      site.run(cluster.addressed(List.of("user", "password", Applications.USER)), site.password)
          .expectSuccess();
    }
    awaitRefused(former);
  }

  private static void awaitRefused(Clients clients) {
    Wait.until(
        "the former credentials are refused",
        () -> {
          try (var consumer = clients.consumer()) {
            consumer.listTopics();
            return false;
          } catch (AuthenticationException _) {
            return true;
          }
        });
  }
}
