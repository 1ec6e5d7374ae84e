package io.millrace.console.records;

import io.millrace.admin.client.ClusterClients;
import io.millrace.admin.records.read.ReadPace;
import io.millrace.admin.records.value.Values;
import io.millrace.console.call.ActionGuard;
import io.millrace.console.call.Routes;
import io.millrace.console.records.schema.SchemaDecoder;

/// All calls about records.
public final class RecordCalls {

  private final Reading reading;
  private final boolean hasRegistry;

  public RecordCalls(ClusterClients clients, RecordSettings settings, ActionGuard guard) {
    hasRegistry = settings.registry() != null;
    reading =
        new Reading(
            clients,
            new ReadPace(settings.readBytesPerSecond()),
            new Values(new SchemaDecoder(settings.registry())),
            settings.masks(),
            guard);
  }

  /// Adds them to those of the console.
  public void addTo(Routes routes) {
    routes
        .get("messages", new MessagesCall(reading))
        .get("messages/export", new ExportCall(reading))
        .get("message", new MessageCall(reading))
        .plan("send", new SendPlanner(reading))
        .plan("send-back", new SendBackPlanner(reading, hasRegistry));
  }
}
