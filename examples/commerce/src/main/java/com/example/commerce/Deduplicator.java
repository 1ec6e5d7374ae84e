package com.example.commerce;

import java.time.Duration;
import java.util.UUID;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.processor.api.ContextualFixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;
import org.apache.kafka.streams.state.StoreBuilder;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.WindowStore;

/// Drops the events that a snapshot of the outbox has published a second time. Kafka's transactions
/// cannot: to them, these are new records.
final class Deduplicator extends ContextualFixedKeyProcessor<String, Event, Event> {
  static final String STORE = "seen-events";

  /// Must exceed the time that an event can stay in the outbox.
  private static final Duration RETENTION = Duration.ofDays(7);

  static StoreBuilder<WindowStore<UUID, Boolean>> store() {
    return Stores.windowStoreBuilder(
        Stores.persistentWindowStore(STORE, RETENTION, Duration.ofMillis(1), false),
        Serdes.UUID(),
        Serdes.Boolean());
  }

  @Override
  public void process(FixedKeyRecord<String, Event> record) {
    WindowStore<UUID, Boolean> seen = context().getStateStore(STORE);
    Event event = record.value();
    if (seen.fetch(event.id(), event.timeMs()) == null) {
      seen.put(event.id(), true, event.timeMs());
      context().forward(record);
    }
  }
}
