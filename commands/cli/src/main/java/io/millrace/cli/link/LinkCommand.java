package io.millrace.cli.link;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation;
import io.millrace.admin.link.LinkClient;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.TerminalText;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.ResourceNotFoundException;

/// The base of the link commands.
abstract class LinkCommand extends AdminCommand {
  LinkCommand(Console console) {
    super(console);
  }

  @Override
  protected final int run(Admin admin) {
    try {
      return run(new LinkClient(new ManagementClient(admin, client.timeoutSeconds() * 1_000)));
    } catch (ResourceNotFoundException e) {
      throw new CommandFailure(
          ExitCode.FAILED,
          String.valueOf(e.getMessage()),
          "a link is managed in the cluster that has the mirror: millrace link status",
          e);
    } catch (InvalidTopicException e) {
      // Other brokers take the path of a management operation for a topic name.
      if (!String.valueOf(e.getMessage()).contains(Operation.PREFIX)) {
        throw e;
      }
      throw new CommandFailure(
          ExitCode.FAILED,
          client.bootstrap() + " does not support links",
          "connect to the Millrace cluster that has the mirror, and upgrade all its nodes",
          e);
    }
  }

  abstract int run(LinkClient links);

  /// Prints a line that may contain text from a remote cluster.
  final void print(String line) {
    console.line(TerminalText.oneLine(line));
  }
}
