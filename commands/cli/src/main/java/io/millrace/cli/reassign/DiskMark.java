package io.millrace.cli.reassign;

import io.millrace.admin.balance.Goals;
import io.millrace.toolkit.CommandFailure;
import picocli.CommandLine.Option;

/// How full a disk may become.
public final class DiskMark {
  @Option(
      names = "--full-percent",
      paramLabel = "PERCENT",
      description = {
        "Disk usage above which a disk counts as full; moves stay below it",
        "(default: ${DEFAULT-VALUE}; 100 for no limit)."
      })
  private int percent = Goals.DEFAULT_FULL_PERCENT;

  public int fullPercent() {
    if (percent < 1 || percent > 100) {
      throw CommandFailure.usage("--full-percent " + percent, "a number from 1 to 100");
    }
    return percent;
  }
}
