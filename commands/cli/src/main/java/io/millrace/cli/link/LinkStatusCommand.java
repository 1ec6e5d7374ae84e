package io.millrace.cli.link;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LinkClient;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.admin.text.Counts;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace link status`.
@Command(
    name = "status",
    description = {
      "Show the state, lag and RPO of all links, or of one link and its topics.",
      "A failover now would keep every record that is older than the RPO."
    })
final class LinkStatusCommand extends LinkCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "LINK",
      description = "The name of the link (default: all).")
  @Nullable String name;

  @Option(names = "--partitions", description = "Also list every partition.")
  boolean partitions;

  @Option(names = "--history", description = "Also list the latest entries of the link's ledger.")
  boolean history;

  LinkStatusCommand(Console console) {
    super(console);
  }

  @Override
  int run(LinkClient links) {
    List<LinkStatus> all = links.status(name);
    if (json.wanted()) {
      all.forEach(link -> console.json(ApiJson.toMap(link)));
    } else if (all.isEmpty()) {
      console.note("This cluster has no links. See: millrace link create --help");
    } else {
      all.forEach(this::print);
    }
    return ExitCode.OK;
  }

  private void print(LinkStatus link) {
    print(
        "%s  %s  remote %s  epoch %d  %s  %s%s"
            .formatted(
                link.link().name(),
                link.state(),
                link.link().remote().isEmpty() ? "-" : link.link().remote(),
                link.epoch(),
                Counts.of(link.topics().size(), "topic"),
                access(link),
                lag(link, link.lag(), link.rpoMs())));
    if (!link.state().acceptsWrites() || link.state() == LinkState.FAILED_OVER) {
      print("  atomicity: " + link.atomicity());
    }
    if (link.waitingFor() != null) {
      print("  waiting for " + link.waitingFor());
    }
    link.problems().forEach(problem -> print("  error: " + problem));
    link.skipped().forEach(skipped -> print("  skipped: " + skipped));
    link.gaps().forEach(gap -> print("  gap: " + gap.describe()));
    if (history) {
      link.history().forEach(this::print);
    }
    if (name != null || partitions) {
      link.topics().forEach(topic -> print(link, topic));
    }
  }

  private void print(LinkStatus link, LinkStatus.LinkedTopicStatus topic) {
    print(
        "  "
            + topic.topic()
            + "  "
            + Counts.of(topic.partitionCount(), "partition")
            + (topic.failure() == null
                ? lag(link, topic.lag(), topic.rpoMs())
                : (topic.isDeletedAtSource() ? "  " : "  FAILED: ") + topic.failure()));
    if (partitions) {
      for (var it : topic.partitions()) {
        print(
            "    "
                + it.partition()
                + "  end offset "
                + it.endOffset()
                + lag(link, it.lag(), it.rpoMs())
                + (it.switchOffset() == null ? "" : "  switched at " + it.switchOffset())
                + (it.error() == null ? "" : "  error: " + it.error()));
      }
    }
  }

  private void print(LedgerEntry entry) {
    print(
        "  %s  %s  epoch %d  cause %s  remote cluster %s%s"
            .formatted(
                Instant.ofEpochMilli(entry.timeMs()),
                entry.state(),
                entry.epoch(),
                entry.cause().name().toLowerCase(Locale.ROOT),
                entry.remote().qualifiedId(),
                entry.accepted().isEmpty()
                    ? ""
                    : "  accepted " + String.join(",", entry.accepted())));
  }

  private static String access(LinkStatus link) {
    if (link.writable()) {
      return "writable";
    }
    return link.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .anyMatch(LinkStatus.LinkedPartitionStatus::writable)
        ? "partly writable"
        : "read-only";
  }

  private static String lag(LinkStatus link, @Nullable Long lag, @Nullable Long rpoMs) {
    return link.state().acceptsWrites()
        ? ""
        : "  lag "
            + Objects.toString(lag, "unknown")
            + "  rpo_ms "
            + Objects.toString(rpoMs, "unknown");
  }
}
