package io.millrace.cli.cdc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.connect.rest.ConnectClient;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import picocli.CommandLine.Option;

/// Where a new capture starts. Connect keeps offsets by name after a connector is deleted, and
/// Debezium takes no snapshot if it finds some, even those of another database.
final class StartPosition {
  @Option(
      names = "--resume",
      description = "Continue from the slot and offsets that `cdc remove` has kept.")
  boolean resume;

  @Option(
      names = "--drop-offsets",
      description =
          "Discard the offsets of an earlier capture with this name, and take a snapshot.")
  boolean drop;

  void validate() {
    if (resume && drop) {
      throw CommandFailure.usage("--resume and --drop-offsets exclude each other", "");
    }
  }

  /// Deletes the connector and fails if it has offsets that no option accounts for.
  ///
  /// @param connector is stopped, and has never run
  /// @return the offset from which it resumes; else a missing node
  JsonNode apply(Console console, ConnectClient connect, String connector)
      throws InterruptedException {
    JsonNode offset = connect.firstOffset(connector);
    if (offset.isEmpty()) {
      if (resume) {
        console.note("There are no offsets to resume from. Starting with a snapshot.");
      }
    } else if (resume) {
      return offset;
    } else if (drop) {
      connect.send("DELETE", ConnectClient.path(connector) + "/offsets", null);
      console.note(
          "Dropped the earlier offsets. For rows that were deleted since then, run: millrace cdc snapshot --deletes-only --name "
              + connector);
    } else {
      connect.send("DELETE", ConnectClient.path(connector), null);
      throw CommandFailure.usage(
          "an earlier capture named " + connector + " has left offsets",
          "continue it with --resume, take a new snapshot with --drop-offsets, or choose another --name");
    }
    return MissingNode.getInstance();
  }
}
