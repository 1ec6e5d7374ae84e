package io.millrace.cli.client;

import io.millrace.toolkit.CommandFailure;
import picocli.CommandLine.Option;

/// Whether a command that can lose something acts. These have always acted at once; newer ones wait
/// for `--execute`, which is therefore taken here, too.
public final class Change {
  @Option(names = "--dry-run", description = "Print the plan without applying it.")
  boolean dryRun;

  @Option(names = "--execute", description = "Apply the change (default).")
  boolean execute;

  public boolean acts() {
    if (dryRun && execute) {
      throw CommandFailure.usage("--dry-run and --execute exclude each other", "give one of them");
    }
    return !dryRun;
  }
}
