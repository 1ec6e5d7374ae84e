package io.millrace.acceptance.ecosystem;

import static io.millrace.acceptance.ecosystem.CaptureSite.sql;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Linking;
import io.millrace.acceptance.harness.OnlyMillrace;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The runbook for failover and failback in `docs/use/cdc.md`.
@OnlyMillrace
class CdcFailoverTest {
  @Test
  void topicsMatchTheirTablesAfterFailoverAndFailback() throws IOException {
    try (var postgres = CaptureSite.postgres();
        var mariaDb = CaptureSite.mariaDb();
        var eu = new CaptureSite();
        var us = new CaptureSite()) {
      Map<String, DatabaseServer> captures = new TreeMap<>(Map.of("pg", postgres, "my", mariaDb));
      Linking.startPair(eu.cluster, us.cluster);
      change(captures, "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2), (3)");
      captures.forEach((name, database) -> eu.add(database, name, "--tables t"));
      eu.succeed("cdc verify");
      Linking.execute(us.cluster, "create dr --remote peer --topics pg.public.*,my.shop.*");
      for (String topic : List.of("pg.public.t", "my.shop.t")) {
        us.cluster.awaitOutput("topic list", topic);
        Await.untilTrue(topic + " is mirrored", () -> us.records(topic).size() == 3);
      }

      // These changes are published, but never mirrored.
      Linking.execute(us.cluster, "pause dr");
      change(captures, "UPDATE t SET id = 4 WHERE id = 1");
      eu.succeed("cdc verify");
      eu.killWorker();
      eu.cluster.kill();

      Linking.execute(us.cluster, "failover dr");
      Await.untilAsserted(
          "the slot is dropped",
          () -> postgres.sql("SELECT pg_drop_replication_slot('millrace_pg')"));
      takeOver(us, captures);

      eu.cluster.serve();
      eu.cluster.awaitOutput("link status dr", "MIRRORING");
      try (var _ = eu.startWorker()) {
        for (String name : captures.keySet()) {
          eu.succeed("cdc remove " + name + " --keep-slot");
          us.succeed("cdc remove " + name + " --drop-slot");
        }
        change(captures, "UPDATE t SET id = 5 WHERE id = 2");
        Linking.execute(eu.cluster, "reverse dr");
        takeOver(eu, captures);
      }
    }
  }

  private static void change(Map<String, DatabaseServer> captures, String script)
      throws IOException {
    for (DatabaseServer database : captures.values()) {
      sql(database, script);
    }
  }

  private static void takeOver(CaptureSite site, Map<String, DatabaseServer> captures) {
    captures.forEach((name, database) -> {
      site.add(database, name, "--tables t --drop-offsets");
      assertThat(site.fail("cdc verify " + name)).contains("0 missing, 1 extra, 0 different");
      assertThat(site.succeed("cdc snapshot --deletes-only --name " + name))
          .contains("3 rows compared  matches");
    });
  }
}
