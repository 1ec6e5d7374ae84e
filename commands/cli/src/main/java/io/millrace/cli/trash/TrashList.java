package io.millrace.cli.trash;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.client.Futures;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.TerminalText;
import picocli.CommandLine.Command;

/// `millrace trash list`.
@Command(name = "list", description = "List what can be restored, the newest first.")
final class TrashList extends TrashCommand {
  TrashList(Console console) {
    super(console);
  }

  @Override
  void run(ManagementClient management) {
    TrashOperations.Listing listing =
        Futures.get(management.read(TrashOperations.LIST, new NoParameters()));
    if (json.wanted()) {
      console.json(ApiJson.toMap(listing));
      return;
    }
    listing.entries().forEach(this::print);
    listing.warnings().forEach(warning -> console.note(TerminalText.oneLine(warning)));
    if (listing.entries().isEmpty() && listing.unavailable().isEmpty()) {
      console.note("The trash is empty.");
    }
  }
}
