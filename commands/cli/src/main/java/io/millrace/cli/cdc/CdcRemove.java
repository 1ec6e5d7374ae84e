package io.millrace.cli.cdc;

import io.millrace.cli.connect.RestCommand;
import io.millrace.connect.cdc.database.Database;
import io.millrace.connect.cdc.database.DatabaseUrl;
import io.millrace.connect.cdc.database.Engine;
import io.millrace.connect.cdc.database.Postgres;
import io.millrace.connect.rest.ConnectClient;
import io.millrace.connect.rest.ConnectorStatus;
import io.millrace.connect.worker.SecretStore;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.Poll;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace cdc remove`. The connector is deleted last, so that the command can be repeated after
/// a failure.
@Command(
    name = "remove",
    description = "Remove a capture, and offer to drop its replication slot. Topics remain.")
final class CdcRemove extends RestCommand.WithTimeout {
  @Parameters(paramLabel = "NAME", description = "The capture.")
  String name = "";

  @Option(
      names = {"--drop-slot", "--drop-offsets"},
      description =
          "Also drop the slot, publication and offsets. Adding it again takes a snapshot.")
  boolean drop;

  @Option(
      names = "--keep-slot",
      description = "Keep them for `cdc add --resume`. The slot retains WAL until then.")
  boolean keep;

  @Mixin DatabaseOptions source = new DatabaseOptions();

  CdcRemove(Console console) {
    super(console);
  }

  @Override
  protected int run() throws IOException, InterruptedException {
    if (drop && keep) {
      throw CommandFailure.usage("--drop-slot and --keep-slot exclude each other", "");
    }
    ConnectClient connect = connect();
    Map<String, String> config = connect.config(name);
    SecretStore secrets = directory().secrets(name);
    DatabaseUrl url = source.ofConnector(console, config, secrets);
    String slot = Postgres.slot(config);
    boolean hasSlot = url.engine() == Engine.POSTGRESQL;
    boolean dropping = drop || (hasSlot && !keep && confirm(slot));
    if (dropping) {
      dropPosition(connect, url, slot);
    }
    connect.send("DELETE", ConnectClient.path(name), null);
    if (isLocal()) {
      secrets.delete();
    }
    print(
        Json.object(
            "name",
            name,
            "removed",
            true,
            "slot_dropped",
            dropping && hasSlot,
            "offsets_dropped",
            dropping),
        List.of(
            "Removed "
                + name
                + ". Its "
                + (hasSlot ? "slot and offsets" : "offsets")
                + (dropping ? " were dropped." : " remain.")));
    if (hasSlot && !dropping) {
      console.note(
          "The slot retains WAL until you resume the capture, or run: "
              + Postgres.dropSlotStatement(slot));
    }
    return ExitCode.OK;
  }

  private boolean confirm(String slot) throws IOException {
    String warning = "the slot " + slot + " would retain WAL until the database's disk is full";
    if (!console.typed()) {
      throw CommandFailure.usage(warning, "choose --drop-slot or --keep-slot");
    }
    console.note("Without its connector, " + warning + ". Drop it? [y/N]");
    String reply =
        new BufferedReader(new InputStreamReader(console.in(), StandardCharsets.UTF_8)).readLine();
    return reply != null && reply.strip().matches("(?i)y(es)?");
  }

  private void dropPosition(ConnectClient connect, DatabaseUrl url, String slot)
      throws IOException, InterruptedException {
    try (Database database = source.open(console, url, timeout())) {
      connect.send("PUT", ConnectClient.path(name) + "/stop", null);
      connect.await(name, ConnectorStatus.STOPPED);
      if (database instanceof Postgres postgres) {
        if (!Poll.until(timeout(), () -> postgres.dropSlot(slot))) {
          throw CommandFailure.failed(
              "the connector is stopped, but the slot " + slot + " is still in use",
              "see active_pid in pg_replication_slots, then repeat this command");
        }
        postgres
            .dropPublication(name)
            .ifPresent(
                statement -> console.note("The publication's owner can now run: " + statement));
      }
      connect.send("DELETE", ConnectClient.path(name) + "/offsets", null);
    }
  }
}
