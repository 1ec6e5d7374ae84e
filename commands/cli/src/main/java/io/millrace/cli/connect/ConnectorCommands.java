package io.millrace.cli.connect;

import io.millrace.admin.text.ShellWords;
import io.millrace.connect.rest.ConnectClient;
import io.millrace.connect.rest.ConnectorStatus;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands that consist of one REST request.
final class ConnectorCommands {
  private ConnectorCommands() {}

  /// A command for one connector.
  abstract static class Named extends RestCommand.WithTimeout {
    @Parameters(paramLabel = "NAME", description = "The connector.")
    String name = "";

    Named(Console console) {
      super(console);
    }

    final int change(String method, String action, String state)
        throws IOException, InterruptedException {
      ConnectClient connect = connect();
      connect.send(method, ConnectClient.path(name) + action, null);
      return print(connect.await(name, state), false);
    }
  }

  @Command(name = "list", description = "List connectors and their states.")
  static final class ListAll extends RestCommand.WithTimeout {
    ListAll(Console console) {
      super(console);
    }

    @Override
    protected int run() throws IOException, InterruptedException {
      connect().list().forEach(status -> print(status.toJson(), List.of(status.summary())));
      return ExitCode.OK;
    }
  }

  @Command(
      name = "status",
      description = "Show tasks and the root causes of failures. Exits with 1 if one has failed.")
  static final class Status extends RestCommand.WithTimeout {
    @Parameters(paramLabel = "NAME", arity = "0..1", description = "The connector (default: all).")
    @Nullable String name;

    @Option(names = "--trace", description = "Show complete stack traces.")
    boolean trace;

    Status(Console console) {
      super(console);
    }

    @Override
    protected int run() throws IOException, InterruptedException {
      int exitCode = ExitCode.OK;
      for (ConnectorStatus status :
          name == null ? connect().list() : List.of(connect().status(name))) {
        exitCode = Math.max(exitCode, print(status, trace));
      }
      return exitCode;
    }
  }

  @Command(name = "pause", description = "Pause a connector and its tasks.")
  static final class Pause extends Named {
    Pause(Console console) {
      super(console);
    }

    @Override
    protected int run() throws IOException, InterruptedException {
      return change("PUT", "/pause", ConnectorStatus.PAUSED);
    }
  }

  @Command(name = "resume", description = "Resume a paused or stopped connector.")
  static final class Resume extends Named {
    Resume(Console console) {
      super(console);
    }

    @Override
    protected int run() throws IOException, InterruptedException {
      return change("PUT", "/resume", ConnectorStatus.RUNNING);
    }
  }

  @Command(name = "restart", description = "Request a restart of a connector and its tasks.")
  static final class Restart extends Named {
    @Option(names = "--failed", description = "Restart only failed instances.")
    boolean onlyFailed;

    Restart(Console console) {
      super(console);
    }

    /// Does not wait: a status does not tell whether it is from before or after the restart.
    @Override
    protected int run() throws IOException, InterruptedException {
      connect()
          .send(
              "POST",
              ConnectClient.path(name) + "/restart?includeTasks=true&onlyFailed=" + onlyFailed,
              null);
      print(
          Json.object("name", name, "state", "RESTARTING"),
          List.of("Restarting. See: millrace connect status " + ShellWords.word(name)));
      return ExitCode.OK;
    }
  }

  @Command(name = "delete", description = "Delete a connector. Its topics and offsets remain.")
  static final class Delete extends Named {
    Delete(Console console) {
      super(console);
    }

    @Override
    protected int run() throws IOException, InterruptedException {
      ConnectClient connect = connect();
      String slot = connect.config(name).get("slot.name");
      connect.send("DELETE", ConnectClient.path(name), null);
      print(Json.object("name", name, "deleted", true), List.of("Deleted " + name + "."));
      if (slot != null) {
        console.note(
            "The replication slot "
                + slot
                + " retains WAL until you drop it with pg_drop_replication_slot.");
      }
      return ExitCode.OK;
    }
  }
}
