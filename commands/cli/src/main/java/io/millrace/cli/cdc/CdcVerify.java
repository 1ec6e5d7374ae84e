package io.millrace.cli.cdc;

import io.millrace.connect.cdc.RunningCapture;
import io.millrace.connect.cdc.TableSelector;
import io.millrace.connect.cdc.database.Capture;
import io.millrace.connect.cdc.database.Table;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Progress;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace cdc verify`.
@Command(
    name = "verify",
    description = {
      "Compare captured tables with their topics, while both change.",
      "Exits with 1 if a key is missing, extra or different, or a column cannot be compared."
    })
final class CdcVerify extends ComparingCommand {
  @Parameters(paramLabel = "NAME", arity = "0..1", description = "The capture (default: all).")
  @Nullable String name;

  @Option(
      names = "--tables",
      paramLabel = "TABLE,...",
      description = "Only these tables. Repeatable.")
  List<String> tables = List.of();

  CdcVerify(Console console) {
    super(console);
  }

  @Override
  protected int run() throws IOException, InterruptedException {
    List<String> captures = captures(name);
    if (captures.size() > 1 && !tables.isEmpty()) {
      throw CommandFailure.usage(
          "--tables needs the name of a capture", "choose from: " + String.join(", ", captures));
    }
    boolean match = true;
    for (String capture : captures) {
      try {
        match &= with(capture, this::verifyTables);
      } catch (CommandFailure e) {
        if (captures.size() == 1) {
          throw e;
        }
        console.failure(e);
        match = false;
      }
    }
    return match ? ExitCode.OK : ExitCode.FAILED;
  }

  private boolean verifyTables(RunningCapture running) throws IOException, InterruptedException {
    Capture capture = running.capture();
    List<Table> selected =
        tables.isEmpty() ? capture.tables() : new TableSelector(capture.tables()).select(tables);
    catchUp(running);
    try (var _ = Progress.show(console, () -> "waiting for an incremental snapshot")) {
      running.awaitSnapshot(capture.settings().config(), () -> {});
    }
    boolean match = !tables.isEmpty() || verifyTablesExist(capture);
    for (Table table : selected) {
      TableReport report = verify(running, table);
      if (report.differs()) {
        console.note("Repair it with: " + capture.snapshotCommand(table));
      }
      match &= report.matches();
    }
    return match;
  }
}
