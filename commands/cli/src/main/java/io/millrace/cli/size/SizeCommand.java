package io.millrace.cli.size;

import io.millrace.admin.text.ByteCount;
import io.millrace.admin.text.Counts;
import io.millrace.admin.text.Durations;
import io.millrace.cli.command.JsonOption;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/// `millrace size`.
@Command(
    name = "size",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    sortOptions = false,
    description = "Estimate nodes, disks, network and partitions, with and without tiering.")
public final class SizeCommand implements Callable<Integer> {
  private static final long HOUR_MS = 3_600_000;

  private static final String ROW = "  %-14s %14s %13s %6s %15s";

  private final Console console;

  @Spec CommandSpec spec = CommandSpec.create();
  @Mixin Workload workload = new Workload();
  @Mixin Hardware hardware = new Hardware();
  @Mixin Prices prices = new Prices();
  @Mixin JsonOption json = new JsonOption();

  public SizeCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    spec.options().forEach(SizeCommand::validate);
    rejectConflicts();
    List<Sizing> both =
        List.of(Sizing.of(workload, hardware, false), Sizing.of(workload, hardware, true));
    if (json.wanted()) {
      both.forEach(sizing -> console.json(toJson(sizing)));
    } else {
      both.forEach(this::print);
      console.line("Disk and network follow from the inputs. CPU and heap are extrapolated from");
      console.line("measurements on two cores, without syncs (docs/operate/sizing.md).");
      console.line("Latency is not modelled.");
    }
    return ExitCode.OK;
  }

  private static void validate(OptionSpec option) {
    String name = option.longestName();
    boolean mayBeZero =
        List.of("--readers", "--linger-ms", "--commit-interval").contains(name)
            || name.endsWith("-price");
    if (option.getValue() instanceof Number number) {
      double value = number.doubleValue();
      if (value < 0 || (value == 0 && !mayBeZero)) {
        throw CommandFailure.usage(
            name + " " + Counts.plain(value),
            mayBeZero ? "allowed: 0 or more" : "allowed: more than 0");
      }
    }
  }

  private void rejectConflicts() {
    var given = spec.commandLine().getParseResult();
    if (workload.isCheckout() == (workload.messagesPerSecond != null)) {
      throw CommandFailure.usage(
          "the load needs either --messages-per-second or --orders-per-minute", "give one of them");
    }
    for (String option : List.of("--workers", "--commit-interval")) {
      if (!workload.isCheckout() && given.hasMatchedOption(option)) {
        throw CommandFailure.usage(option + " needs --orders-per-minute", "omit it");
      }
    }
    if (workload.isCheckout() && workload.readers == 0) {
      throw CommandFailure.usage(
          "--orders-per-minute with --readers 0", "the workers are one of the groups");
    }
    if (workload.producers != null && given.hasMatchedOption("--partitions-per-request")) {
      throw CommandFailure.usage(
          "--partitions-per-request is derived from --producers", "omit one of them");
    }
    if (workload.producers == null && given.hasMatchedOption("--linger-ms")) {
      throw CommandFailure.usage("--linger-ms needs --producers", "add --producers N");
    }
    if (workload.consumers != null
        && (workload.readers == 0 || workload.consumers < workload.readers)) {
      throw CommandFailure.usage(
          "--consumers " + workload.consumers + " with --readers " + workload.readers,
          "each consumer needs a group, and each group a consumer");
    }
  }

  private void print(Sizing sizing) {
    line(
        "%s tiering: %s, %s, %s; first limit: %s",
        sizing.tiered() ? "With" : "Without",
        Counts.of(sizing.nodes(), "node"),
        Counts.of(sizing.nodes() * hardware.disks, "disk"),
        Counts.of(sizing.partitions(), "partition"),
        sizing.limit().label());
    line(ROW, "", "cluster total", "nodes needed", "used", "one zone lost");
    for (Resource resource : sizing.resources()) {
      line(
          ROW,
          resource.label(),
          resource.format(sizing.demand(resource)),
          Counts.grouped((long) Math.ceil(sizing.nodesFor(resource))),
          percent(sizing.utilization(resource)),
          sizing.survivesZoneLoss() ? percent(sizing.utilizationAfterZoneLoss(resource)) : "-");
    }
    if (!workload.writeCaching) {
      JournalLoad journal = sizing.journal();
      line(
          "  journal: %s/s of the disk writes; up to %,.0f syncs (%,.0f operations) a second per disk",
          ByteCount.text((long) journal.bytesPerSecond()),
          Math.ceil(journal.syncsPerSecond()),
          Math.ceil(journal.operationsPerSecond()));
    }
    if (workload.producers != null) {
      line("  messages per produce request: %,.2f", sizing.messagesPerRequest());
    }
    if (workload.isCheckout()) {
      double perSecond = workload.transactionsPerSecond();
      line(
          "  transactions per second: %,.0f; each worker must commit within %,.1f ms",
          perSecond, 1e3 * workload.workers / perSecond);
    }
    if (sizing.tiered()) {
      line("  object store: %s", ByteCount.text((long) sizing.storeBytes()));
    }
    line(
        "  between zones: %s/s with rack-aware consumers, %s/s without",
        ByteCount.text((long) sizing.crossZoneBytesPerSecond()),
        ByteCount.text((long) sizing.crossZoneBytesPerSecondWithoutClientRack()));
    if (workload.replicas > 1) {
      long ms = (long) (sizing.rebuildSeconds() * 1_000);
      // From two hours on it is shown in whole hours, which must not understate it.
      long shownMs = ms < 2 * HOUR_MS ? ms : Math.ceilDiv(ms, HOUR_MS) * HOUR_MS;
      line("  rebuilding a node: %s", Durations.rounded(shownMs));
    }
    if (!sizing.survivesZoneLoss()) {
      line("  a lost zone can stop writes: %s", "use at least 3 zones and 3 replicas");
    }
    prices.monthly(sizing).forEach((item, cost) -> line("  per month, %s: %,.0f", item, cost));
    console.line("");
  }

  private Map<String, Object> toJson(Sizing sizing) {
    Map<String, Object> resources = new LinkedHashMap<>();
    for (Resource resource : sizing.resources()) {
      Map<String, Object> usage =
          Json.object(
              "total", sizing.demand(resource),
              "nodes_needed", sizing.nodesFor(resource),
              "utilization", sizing.utilization(resource));
      if (sizing.survivesZoneLoss()) {
        usage.put("utilization_after_zone_loss", sizing.utilizationAfterZoneLoss(resource));
      }
      resources.put(resource.key(), usage);
    }
    Map<String, Object> result =
        Json.object(
            "tiered", sizing.tiered(),
            "nodes", sizing.nodes(),
            "disks", sizing.nodes() * hardware.disks,
            "partitions", sizing.partitions(),
            "limit", sizing.limit().key(),
            "survives_zone_loss", sizing.survivesZoneLoss(),
            "resources", resources,
            "messages_per_request", sizing.messagesPerRequest(),
            "journal_bytes_per_second", sizing.journal().bytesPerSecond(),
            "journal_syncs_per_second_per_disk", sizing.journal().syncsPerSecond(),
            "journal_operations_per_second_per_disk", sizing.journal().operationsPerSecond(),
            "store_bytes", sizing.storeBytes(),
            "cross_zone_bytes_per_second", sizing.crossZoneBytesPerSecond(),
            "cross_zone_bytes_per_second_without_client_rack",
                sizing.crossZoneBytesPerSecondWithoutClientRack(),
            "monthly_cost", prices.monthly(sizing));
    if (workload.isCheckout()) {
      result.put("transactions_per_second", workload.transactionsPerSecond());
    }
    if (workload.replicas > 1) {
      result.put("rebuild_seconds", sizing.rebuildSeconds());
    }
    return result;
  }

  private static String percent(double share) {
    return Math.round(100 * share) + " %";
  }

  private void line(String format, Object... values) {
    console.line(String.format(Locale.ROOT, format, values));
  }
}
