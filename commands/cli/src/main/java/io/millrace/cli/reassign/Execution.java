package io.millrace.cli.reassign;

import picocli.CommandLine.Option;

/// Whether a plan is only shown, and how it is carried out.
public final class Execution {
  @Option(names = "--execute", description = "Apply the plan; otherwise it is only shown.")
  public boolean execute;

  @Option(
      names = "--throttle",
      paramLabel = "BYTES/S",
      description = "Replication throttle per broker, in bytes per second (default: no limit).")
  public long throttle = -1;

  @Option(
      names = "--no-wait",
      description = "Do not wait for completion; `partition status` shows the progress.")
  public boolean noWait;
}
