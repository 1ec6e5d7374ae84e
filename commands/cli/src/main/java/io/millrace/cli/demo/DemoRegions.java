package io.millrace.cli.demo;

import io.millrace.admin.api.ApiJson;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.demo.regions.Account;
import io.millrace.demo.regions.RegionsDemo;
import io.millrace.demo.regions.Scenario;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace demo regions`.
@Command(
    name = "regions",
    mixinStandardHelpOptions = true,
    description = {
      "Link three clusters, then cut one off, fail it over, heal it and switch back.",
      "Exits with 0 only if every acknowledged record is kept or reported, and no transaction is split."
    })
public final class DemoRegions implements Callable<Integer> {
  private final Console console;

  @Option(
      names = {"-d", "--dir"},
      paramLabel = "DIR",
      description = "The clusters' directory; kept afterwards (default: a temporary directory).")
  @Nullable Path directory;

  @Mixin JsonOption json = new JsonOption();

  public DemoRegions(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Logging.forCommand(console.err());
    return new RegionsDemo(console).run(directory, this::print) ? ExitCode.OK : ExitCode.FAILED;
  }

  private void print(Scenario.Result result) {
    if (json.wanted()) {
      Map<String, Object> fields = ApiJson.toMap(result);
      fields.put("exact", result.isExact());
      console.json(fields);
      return;
    }
    Account account = result.account();
    console.line(
        "%d records acknowledged: %d kept + %d reported"
            .formatted(account.acknowledged(), account.kept(), account.reported()));
    console.line(
        "%d missing, %d duplicated, %d unexpected, %d split transactions"
            .formatted(
                account.missing(),
                account.duplicated(),
                account.unexpected(),
                account.splitTransactions()));
    console.line(
        "mirrors identical: %s; report matches the side topics: %s"
            .formatted(result.mirrorsEqual(), result.reportMatches()));
    console.line(
        result.isExact()
            ? "The account is exact."
            : "The account is NOT exact. Please report this with the clusters' logs.");
  }
}
