package io.millrace.cli.demo.regions;

import io.millrace.admin.api.ApiJson;
import io.millrace.cli.client.Failures;
import io.millrace.cli.cluster.LinkedClusters;
import io.millrace.cli.command.Console;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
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
public final class RegionsDemo implements Callable<Integer> {
  private static final List<String> SETTINGS =
      List.of("offsets.topic.num.partitions=3", "transaction.state.log.num.partitions=3");

  private final Console console;

  @Option(
      names = {"-d", "--dir"},
      paramLabel = "DIR",
      description = "The clusters' directory; kept afterwards (default: a temporary directory).")
  @Nullable Path directory;

  @Mixin JsonOption json = new JsonOption();

  public RegionsDemo(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Logging.forCommand(console.err());
    Path root =
        directory == null
            ? Files.createTempDirectory("millrace-regions")
            : directory.toAbsolutePath().normalize();
    List<String> regions = Stream.of(Region.values()).map(Region::id).toList();
    var clusters = new LinkedClusters(console, root, regions, Region::roundTrip, SETTINGS);
    console.note("Starting the clusters " + String.join(", ", regions) + " in " + root + ".");
    boolean exact = false;
    try (var scenario = new Scenario(console, clusters)) {
      clusters.start();
      Scenario.Result result = scenario.run();
      print(result);
      exact = result.isExact();
      return exact ? ExitCode.OK : ExitCode.FAILED;
    } catch (KafkaException e) {
      throw Failures.of("demo", e);
    } finally {
      boolean wipe = exact && directory == null;
      clusters.stop(wipe);
      if (wipe) {
        Files.delete(root);
      } else {
        console.note("Data and logs of the clusters: " + root);
      }
    }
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
