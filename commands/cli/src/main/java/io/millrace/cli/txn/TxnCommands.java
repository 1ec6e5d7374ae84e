package io.millrace.cli.txn;

import io.millrace.cli.command.CommandGroup;
import io.millrace.toolkit.Console;
import picocli.CommandLine;

/// The group `millrace txn`.
public final class TxnCommands {
  private TxnCommands() {}

  /// `millrace txn`.
  public static CommandLine commandLine(Console console) {
    return CommandGroup.of("txn", "List, describe and abort transactions, hanging ones first.")
        .addSubcommand(new TxnList(console))
        .addSubcommand(new TxnDescribe(console))
        .addSubcommand(new TxnAbort(console));
  }
}
