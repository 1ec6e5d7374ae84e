package io.millrace.cli.quorum;

import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace quorum remove`.
@Command(
    name = "remove",
    description = {
      "Remove a running or stopped voter from the quorum.",
      "Stop it first if it has controller.quorum.auto.join.enable=true."
    })
public final class QuorumRemove extends AdminCommand {
  @Parameters(paramLabel = "ID", description = "The voter's node id.")
  int id;

  @Option(
      names = "--directory",
      paramLabel = "UUID",
      description = "Its directory id, if several voters have this node id.")
  String directory = "";

  public QuorumRemove(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    QuorumInfo quorum = Failures.await("quorum", admin.describeMetadataQuorum().quorumInfo());
    var matching =
        quorum.voters().stream()
            .filter(voter -> voter.replicaId() == id)
            .filter(voter ->
                directory.isEmpty() || voter.replicaDirectoryId().toString().equals(directory))
            .toList();
    if (matching.size() != 1) {
      throw CommandFailure.failed(
          matching.isEmpty()
              ? "node " + id + " is not a voter"
              : "node " + id + " has several entries in the voter set",
          "see: millrace quorum describe");
    }
    if (quorum.voters().size() == 1) {
      throw CommandFailure.failed(
          "node " + id + " is the only voter", "add another one first: millrace quorum add");
    }
    ReplicaState voter = matching.getFirst();
    Failures.await("node " + id, admin.removeRaftVoter(id, voter.replicaDirectoryId()).all());
    if (json.wanted()) {
      console.json(Json.object("id", id, "directory", voter.replicaDirectoryId(), "voter", false));
    } else {
      console.line("node " + id + " no longer votes");
    }
    return ExitCode.OK;
  }
}
