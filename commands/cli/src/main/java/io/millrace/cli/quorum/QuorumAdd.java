package io.millrace.cli.quorum;

import io.millrace.cli.client.AdminCommand;
import io.millrace.cli.client.HostPort;
import io.millrace.cli.quorum.FetchingDirectories.Replica;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.reassign.Reassignment;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace quorum add`.
@Command(
    name = "add",
    description = {
      "Promote a controller from observer to voter.",
      "Start it first with --no-initial-controllers, and let it catch up."
    })
public final class QuorumAdd extends AdminCommand {
  private static final long LOOK_MS = 100;
  private static final long VOTER_TIMEOUT_SECONDS = 15;
  private static final String START_IT =
      "start it with process.roles=controller and --no-initial-controllers";

  @Parameters(paramLabel = "ID", description = "The controller's node id.")
  int id;

  @Option(
      names = "--endpoint",
      required = true,
      paramLabel = "HOST:PORT",
      description = "Its address for the other voters.")
  String endpoint = "";

  @Option(
      names = "--listener",
      paramLabel = "NAME",
      description = "The controller listener (default: the leader's).")
  @Nullable String listener;

  public QuorumAdd(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    var address = HostPort.parse(endpoint, "--endpoint " + endpoint, "10.0.0.4:9093");
    QuorumInfo quorum = describe(admin);
    Uuid directory = fetchingDirectory(admin, quorum);
    RaftVoterEndpoint at =
        new RaftVoterEndpoint(
            listener == null ? listenerOf(quorum) : listener,
            address.getHostString(),
            address.getPort());
    Failures.await("node " + id, admin.addRaftVoter(id, directory, Set.of(at)).all());
    awaitVoter(admin, directory);
    if (json.wanted()) {
      console.json(Json.object("id", id, "directory", directory, "voter", true));
    } else {
      console.line("node " + id + " votes  directory " + directory);
    }
    return ExitCode.OK;
  }

  private static QuorumInfo describe(Admin admin) {
    return Failures.await("quorum", admin.describeMetadataQuorum().quorumInfo());
  }

  /// Two looks at the quorum by the clock of one leader.
  private static final class Looks {
    private final Admin admin;
    private QuorumInfo first;
    private QuorumInfo last;

    Looks(Admin admin, QuorumInfo first) {
      this.admin = admin;
      this.first = first;
      this.last = first;
    }

    /// Looks once more, after a while.
    ///
    /// @param state what holds if the user ends the command meanwhile
    void again(String state) {
      Reassignment.pause(LOOK_MS, state);
      last = describe(admin);
      if (last.leaderEpoch() != first.leaderEpoch()) {
        // Another leader has another clock.
        first = last;
      }
    }

    long sinceMs() {
      return FetchingDirectories.now(first);
    }
  }

  /// The directory with which the node observes the quorum now.
  private Uuid fetchingDirectory(Admin admin, QuorumInfo quorum) {
    progress = "looking up the directory id of node " + id;
    Looks looks = new Looks(admin, quorum);
    while (true) {
      requireNoVoter(looks.last);
      List<Replica> listed = FetchingDirectories.replicas(looks.last.observers(), id);
      if (listed.isEmpty()) {
        throw CommandFailure.failed("node " + id + " is not an observer of the quorum", START_IT);
      }
      Optional<List<Uuid>> fetching =
          FetchingDirectories.of(listed, looks.sinceMs(), FetchingDirectories.now(looks.last));
      if (fetching.isPresent()) {
        return only(fetching.get());
      }
      looks.again("nothing was changed");
    }
  }

  private Uuid only(List<Uuid> fetching) {
    if (fetching.isEmpty()) {
      throw CommandFailure.failed("node " + id + " has stopped fetching from the quorum", START_IT);
    }
    if (fetching.size() > 1) {
      throw CommandFailure.failed(
          "several processes observe the quorum as node " + id + ", with directories " + fetching,
          "stop all but one");
    }
    return fetching.getFirst();
  }

  private void requireNoVoter(QuorumInfo quorum) {
    for (Replica voter : FetchingDirectories.replicas(quorum.voters(), id)) {
      throw CommandFailure.failed(
          "node " + id + " is a voter already, with directory " + voter.directory(),
          "if that disk is gone, first: millrace quorum remove " + id);
    }
  }

  /// A voter that does not fetch is worse than none: it counts for the majority.
  private void awaitVoter(Admin admin, Uuid directory) {
    progress = "waiting until node " + id + " fetches as a voter";
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(VOTER_TIMEOUT_SECONDS);
    Looks looks = new Looks(admin, describe(admin));
    while (!votes(looks.last, directory, looks.sinceMs())) {
      if (System.nanoTime() - deadline > 0) {
        throw CommandFailure.failed(
            "node " + id + " was made a voter with directory " + directory + ", but does not fetch",
            "see: millrace quorum describe; to undo: millrace quorum remove " + id);
      }
      looks.again("node " + id + " was made a voter");
    }
  }

  private boolean votes(QuorumInfo quorum, Uuid directory, long sinceMs) {
    return FetchingDirectories.replicas(quorum.voters(), id).stream()
        .anyMatch(voter -> voter.directory().equals(directory) && voter.lastFetchMs() > sinceMs);
  }

  private static String listenerOf(QuorumInfo quorum) {
    QuorumInfo.Node leader = quorum.nodes().get(quorum.leaderId());
    if (leader == null || leader.endpoints().isEmpty()) {
      throw CommandFailure.usage("the leader's listener is not known", "name it by --listener");
    }
    return leader.endpoints().getFirst().listener();
  }
}
