package io.millrace.cli.link;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.link.LinkClient;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.text.Counts;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace link report`.
@Command(
    name = "report",
    description = {
      "List the records that failovers have moved to side topics.",
      "Exits with 1 while the report is incomplete, as it is until the former primary returns."
    })
final class LinkReportCommand extends LinkCommand {
  @Parameters(paramLabel = "LINK", description = "The name of the link.")
  String name = "";

  LinkReportCommand(Console console) {
    super(console);
  }

  @Override
  int run(LinkClient links) {
    LinkReport report = links.report(name);
    if (json.wanted()) {
      console.json(ApiJson.toMap(report));
    } else {
      long saved =
          report.tails().stream().mapToLong(it -> it.records() - it.unverifiedRecords()).sum();
      print(
          "link "
              + name
              + ": "
              + Counts.of(report.records(), "record")
              + " in side topics; the report is "
              + (report.complete() ? "complete" : "INCOMPLETE"));
      if (saved > report.records()) {
        print(
            "  not counted: "
                + Counts.of(saved - report.records(), "record")
                + " saved by both clusters, or in transactions that were still open");
      }
      report.pending().forEach(reason -> print("  pending: " + reason));
      report.gaps().forEach(gap -> print("  gap: " + gap.describe()));
      report.tails().forEach(this::print);
    }
    return report.complete() ? ExitCode.OK : ExitCode.FAILED;
  }

  private void print(LinkReport.SavedTail tail) {
    print(
        "  %s-%d  truncated from offset %d to %d  %s  %s  producers %s"
            .formatted(
                tail.topic(),
                tail.partition(),
                tail.toOffset(),
                tail.fromOffset(),
                Counts.of(tail.records() - tail.unverifiedRecords(), "record"),
                Counts.of(tail.committedTransactions(), "committed transaction"),
                tail.producerIds()));
    print(
        "    saved in %s of cluster %s at %s"
            .formatted(tail.sideTopic(), tail.clusterId(), Instant.ofEpochMilli(tail.savedAtMs())));
    if (tail.unverifiedRecords() > 0) {
      print(
          "    not counted: %s with the header %s, at offsets that the source has compacted or deleted. %s"
              .formatted(
                  Counts.of(tail.unverifiedRecords(), "earlier record"),
                  LinkReport.UNVERIFIED_HEADER,
                  tail.uncertain()
                      ? "Some may have diverged."
                      : "Replay these only if a cluster was restored."));
    }
    if (tail.compactedOffsets() > 0) {
      print(
          "    not saved: %s that compaction had removed"
              .formatted(Counts.of(tail.compactedOffsets(), "diverged offset")));
    }
  }
}
