package io.millrace.cli.command;

import picocli.CommandLine.Option;

/// The `--json` switch that every command with a result has.
public final class JsonOption {
  @Option(names = "--json", description = "Print the result as JSON, one object per line.")
  boolean json;

  /// Whether the result goes to a program.
  public boolean wanted() {
    return json;
  }
}
