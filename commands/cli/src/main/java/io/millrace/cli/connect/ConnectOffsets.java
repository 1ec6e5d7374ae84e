package io.millrace.cli.connect;

import static io.millrace.metadata.json.PlainJson.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.text.ShellWords;
import io.millrace.connect.rest.ConnectClient;
import io.millrace.connect.rest.ConnectorStatus;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace connect offsets`.
@Command(
    name = "offsets",
    description = {
      "Show, reset or alter a connector's offsets.",
      "A change leaves the connector stopped: continue with `connect resume`."
    })
final class ConnectOffsets extends ConnectorCommands.Named {
  @Option(names = "--reset", description = "Delete all offsets.")
  boolean reset;

  @Option(
      names = "--alter",
      paramLabel = "FILE",
      description = "Set the offsets in this file, in the format of --json.")
  @Nullable Path file;

  @Option(names = "--execute", description = "Apply the change.")
  boolean execute;

  ConnectOffsets(Console console) {
    super(console);
  }

  @Override
  protected int run() throws IOException, InterruptedException {
    if (reset && file != null) {
      throw CommandFailure.usage("--reset and --alter exclude each other", "");
    }
    JsonNode wanted = file == null ? null : ConnectorFile.json(file);
    if (wanted != null && wanted.path("offsets").isEmpty()) {
      throw CommandFailure.usage(
          file + " has no offsets", "expected the output of millrace connect offsets NAME --json");
    }
    boolean changes = reset || wanted != null;
    ConnectClient connect = connect();
    String path = ConnectClient.path(name);
    if (changes && execute) {
      connect.send("PUT", path + "/stop", null);
      connect.await(name, ConnectorStatus.STOPPED);
      console.note("Stopped the connector. Previous offsets: " + connect.get(path + "/offsets"));
      connect.send(reset ? "DELETE" : "PATCH", path + "/offsets", wanted);
      console.note("Continue with: millrace connect resume " + ShellWords.word(name));
    }
    JsonNode offsets = connect.get(path + "/offsets");
    print(
        JSON.convertValue(offsets, Map.class),
        offsets
            .path("offsets")
            .valueStream()
            .map(each -> each.path("partition") + "  " + each.path("offset"))
            .toList());
    if (changes && !execute) {
      console.note(
          "Nothing has changed. --execute stops the connector and "
              + (reset ? "deletes" : "alters")
              + " these offsets.");
    }
    return ExitCode.OK;
  }
}
