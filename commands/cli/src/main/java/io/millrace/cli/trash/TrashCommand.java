package io.millrace.cli.trash;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation;
import io.millrace.admin.client.Futures;
import io.millrace.admin.text.Counts;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.TerminalText;
import java.time.Instant;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.TimeoutException;

/// The base of the trash commands.
abstract class TrashCommand extends AdminCommand {
  TrashCommand(Console console) {
    super(console);
  }

  @Override
  protected final int run(Admin admin) {
    try {
      run(new ManagementClient(admin, client.timeoutSeconds() * 1_000));
      return ExitCode.OK;
    } catch (ResourceNotFoundException e) {
      throw new CommandFailure(
          ExitCode.FAILED, String.valueOf(e.getMessage()), "millrace trash list", e);
    } catch (InvalidTopicException e) {
      // Other brokers take the path of a management operation for a topic name.
      throw String.valueOf(e.getMessage()).contains(Operation.PREFIX)
          ? new CommandFailure(
              ExitCode.FAILED,
              client.bootstrap() + " has no trash",
              "it runs Apache Kafka or a release before 0.4",
              e)
          : e;
    }
  }

  abstract void run(ManagementClient management);

  /// A request with the same id joins the running change, which may outlast the broker's time
  /// limit.
  final <Q> void apply(ManagementClient management, Operation<Q, ?> change, Q request) {
    String id = UUID.randomUUID().toString();
    progress = "applying the plan";
    Deadline.current()
        .explain(() ->
            new CommandFailure(
                ExitCode.UNREACHABLE,
                "the change has not completed yet",
                "the brokers continue it; the entry leaves `millrace trash list` when it is done"));
    while (true) {
      try {
        Futures.get(management.apply(change, id, request));
        return;
      } catch (TimeoutException e) {
        if (Deadline.current().hasExpired()) {
          throw e;
        }
      }
    }
  }

  final void finish(Record plan, boolean executed, String result) {
    if (json.wanted()) {
      console.json(Json.object("plan", ApiJson.toMap(plan), "executed", executed));
    } else if (executed) {
      print(result);
    } else {
      console.note("Nothing was changed. Add --execute to apply this plan.");
    }
  }

  final void print(TrashEntry entry) {
    print(
        "%s  %s  %s at %s  %s  %s"
            .formatted(
                entry.id(),
                entry.resource(),
                entry.cause(),
                time(entry.removedMs()),
                contents(entry),
                entry.expiresMs() == null
                    ? "kept until purged"
                    : "expires " + time(entry.expiresMs())));
  }

  private static String contents(TrashEntry entry) {
    String partitions = Counts.of(entry.partitions().size(), "partition");
    if (entry.isGroup()) {
      return partitions;
    }
    return entry.partitions().isEmpty()
        ? "no local copy; any records are remote"
        : Counts.of(entry.offsetCount(), "offset") + " in " + partitions;
  }

  private static Instant time(long ms) {
    return Instant.ofEpochSecond(ms / 1_000);
  }

  final void print(String line) {
    if (!json.wanted()) {
      console.line(TerminalText.oneLine(line));
    }
  }
}
