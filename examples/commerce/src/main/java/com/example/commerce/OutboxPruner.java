package com.example.commerce;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Deletes an event from the outbox once the standby region has it.
///
/// The link is asynchronous, so a failover loses the latest records, and the replication slot has
/// already moved past them. They are still in the outbox, and the standby's first snapshot
/// publishes them.
record OutboxPruner(Config config) implements Service {
  private static final Duration BATCH_INTERVAL = Duration.ofMillis(100);

  @Override
  public void run() throws SQLException, InterruptedException {
    try (var database = new Database(config);
        var consumer = config.consumer("standby", "commerce-pruner")) {
      consumer.subscribe(List.of(config.ownEvents()));
      while (true) {
        List<String> ids = new ArrayList<>();
        consumer
            .poll(POLL_TIMEOUT)
            .forEach(record -> ids.add(Json.read(record.value(), Event.class).id().toString()));
        if (!ids.isEmpty()) {
          database.update(
              "DELETE FROM outbox WHERE id = ANY (?::uuid[])", (Object) ids.toArray(String[]::new));
          database.commit();
          consumer.commitSync();
          Thread.sleep(BATCH_INTERVAL);
        }
      }
    }
  }
}
