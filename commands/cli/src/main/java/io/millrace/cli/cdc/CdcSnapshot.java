package io.millrace.cli.cdc;

import io.millrace.cli.cdc.plugin.CaptureKeys;
import io.millrace.connect.cdc.Baseline;
import io.millrace.connect.cdc.PluginConfig;
import io.millrace.connect.cdc.RunningCapture;
import io.millrace.connect.cdc.SkippedTables;
import io.millrace.connect.cdc.SnapshotRequest;
import io.millrace.connect.cdc.TableSelector;
import io.millrace.connect.cdc.database.Capture;
import io.millrace.connect.cdc.database.CaptureSettings;
import io.millrace.connect.cdc.database.Database;
import io.millrace.connect.cdc.database.DatabaseUrl;
import io.millrace.connect.cdc.database.Engine;
import io.millrace.connect.cdc.database.Finding;
import io.millrace.connect.cdc.database.Table;
import io.millrace.connect.cdc.verify.TableComparison;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Progress;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace cdc snapshot`. Each step is safe to repeat.
@Command(
    name = "snapshot",
    description = {
      "Repair topics while the stream continues: delete extra keys, and publish all rows again.",
      "Then verifies them, and exits with 1 if they still differ."
    })
final class CdcSnapshot extends ComparingCommand {
  @Parameters(
      paramLabel = "TABLE",
      arity = "0..*",
      description = "The tables (default: all of the capture in --name).")
  List<String> tables = List.of();

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The capture (default: the only one).")
  @Nullable String name;

  @Option(names = "--add", description = "Add the tables to the capture first.")
  boolean add;

  @Option(
      names = "--deletes-only",
      description = "Only delete extra keys, as needed after a new `cdc add`.")
  boolean deletesOnly;

  CdcSnapshot(Console console) {
    super(console);
  }

  @Override
  protected int run() throws IOException, InterruptedException {
    if (tables.isEmpty() && (name == null || add)) {
      throw CommandFailure.usage(
          "no table is given", "name tables, or all tables of a capture with --name");
    }
    if (add && deletesOnly) {
      throw CommandFailure.usage("--add and --deletes-only exclude each other", "");
    }
    List<String> captures = captures(name);
    if (captures.size() > 1) {
      throw CommandFailure.usage(
          "there are several captures", "choose one with --name: " + String.join(", ", captures));
    }
    return with(captures.getFirst(), this::repair) ? ExitCode.OK : ExitCode.FAILED;
  }

  private boolean repair(RunningCapture running) throws IOException, InterruptedException {
    Capture capture = running.capture();
    List<Table> selected = select(running);
    List<Table> keyed = selected.stream().filter(table -> hasUsableKey(running, table)).toList();
    selected.stream()
        .filter(table -> !keyed.contains(table))
        .forEach(table ->
            console.note(table + " has no primary key of a tested type, so it is only compared."));
    Map<String, String> config = new TreeMap<>(capture.settings().config());
    if (!deletesOnly) {
      enableSnapshots(running, selected, config);
    }
    Capture extended =
        capture
            .withConfig(config)
            .withTables(
                Stream.concat(capture.tables().stream(), selected.stream()).distinct().toList());
    preflight(running.database(), extended, selected);
    catchUp(running);
    // Taken first, so that a schema change during the repair is still reported.
    Map<Table, Baseline> baselines = new HashMap<>();
    running.database().prepare(capture.withTables(selected));
    selected.forEach(
        table -> baselines.put(table, Baseline.of(running.database(), extended, table)));
    if (!deletesOnly) {
      publishRows(running, keyed, config);
    }
    for (Table table : keyed) {
      TableComparison comparison = running.comparison(table);
      OptionalLong deleted;
      try (var _ = Progress.show(console, comparison::progress)) {
        deleted = comparison.deleteExtraKeys();
      }
      console.note(
          deleted.isPresent()
              ? "Extra keys deleted from " + capture.topic(table) + ": " + deleted.getAsLong()
              : "Nothing was deleted from "
                  + capture.topic(table)
                  + ", because it lacks rows or has them under other keys."
                  + (deletesOnly ? " Repeat this without --deletes-only." : ""));
    }
    boolean repaired = !tables.isEmpty() || verifyTablesExist(capture);
    for (Table table : selected) {
      if (verify(running, table).differs() || !running.comparison(table).canReadKeys()) {
        baselines.remove(table);
        repaired = false;
      }
    }
    if (!repaired && !deletesOnly) {
      console.note(
          "The worker's log may have the cause. For a snapshot that does not depend on keys, "
              + CaptureKeys.repair(capture.name()));
    }
    storeBaselines(running, baselines);
    return repaired;
  }

  private void storeBaselines(RunningCapture running, Map<Table, Baseline> baselines)
      throws InterruptedException {
    String connector = running.capture().name();
    Map<String, String> current = running.connect().config(connector);
    Map<String, String> updated = new TreeMap<>(current);
    baselines.forEach((table, baseline) -> baseline.store(table, updated));
    if (updated.equals(current)) {
      return;
    }
    if (new CaptureSettings(current).hasPlugin()) {
      // The response to an empty request shows that the task has restarted.
      SnapshotRequest.add(updated, running.connect().firstOffset(connector), List.of());
    }
    running.reconfigure(updated);
    running.awaitSnapshot(updated, () -> {});
    catchUp(running);
  }

  private List<Table> select(RunningCapture running) {
    Capture capture = running.capture();
    if (tables.isEmpty()) {
      return capture.tables();
    }
    List<Table> catalog = running.database().tables();
    // The statistics in the two listings may differ.
    List<Table> selected =
        new TableSelector(
                Stream.concat(
                        capture.tables().stream(),
                        catalog.stream().filter(table -> !capture.settings().includes(table)))
                    .toList())
            .select(tables);
    for (Table table : selected) {
      if (!add && !capture.tables().contains(table)) {
        throw CommandFailure.usage(
            capture.name() + " does not capture " + table, "add it with --add");
      }
      if (!hasUsableKey(running, table)) {
        throw CommandFailure.failed(
            table + " has no primary key of a tested type",
            "add one, or capture the table into a new topic: cdc add with another --name");
      }
    }
    return selected;
  }

  private boolean hasUsableKey(RunningCapture running, Table table) {
    CaptureSettings settings = running.capture().settings();
    return deletesOnly
        ? running.database().hasKey(table, settings) && running.comparison(table).canReadKeys()
        : running.database().supportsIncrementalSnapshot(table, settings);
  }

  private void enableSnapshots(
      RunningCapture running, List<Table> selected, Map<String, String> config)
      throws InterruptedException {
    if (!running.capture().settings().hasPlugin()) {
      Engine engine = DatabaseUrl.ofConnector(config).orElseThrow().engine();
      if (!PluginConfig.isAvailable(running.connect(), engine)) {
        throw CommandFailure.failed(
            "the worker lacks Millrace's plug-in",
            "run it with millrace connect start of this version");
      }
      PluginConfig.enable(config, engine, CaptureKeys.FORMAT_DEBEZIUM);
    }
    selected.stream()
        .filter(table -> !running.capture().tables().contains(table))
        .forEach(table ->
            config.merge(Table.INCLUDE_LIST, table.pattern(), (list, added) -> list + "," + added));
  }

  private void preflight(Database database, Capture capture, List<Table> selected) {
    TableSelector.requireDistinctTopics(capture.tables());
    List<Finding> findings =
        selected.stream().flatMap(table -> database.check(capture, table).stream()).toList();
    findings.forEach(finding -> finding.lines().forEach(console::note));
    Finding.requireNoErrors(findings);
  }

  private void publishRows(RunningCapture running, List<Table> selected, Map<String, String> config)
      throws IOException, InterruptedException {
    SnapshotRequest.add(config, running.connect().firstOffset(running.capture().name()), selected);
    long before = running.records(selected);
    var skipped = SkippedTables.watch(directory().log());
    running.reconfigure(config);
    var published = new AtomicLong();
    try (var _ =
        Progress.show(console, () -> "snapshot: about " + published + " records published")) {
      running.awaitSnapshot(config, () -> published.set(running.records(selected) - before));
    }
    skipped.read(running.capture().name()).forEach(console::note);
  }
}
