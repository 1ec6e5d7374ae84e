package io.millrace.cli.tier;

import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.tiering.store.Owner;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Progress;
import io.millrace.toolkit.tier.OpenStore;
import io.millrace.toolkit.tier.StoredPartition;
import io.millrace.toolkit.tier.Verification;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.common.TopicIdPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace tier verify`.
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    description = {
      "Read the segments in a store and check their checksums.",
      "Needs no cluster and changes nothing. Exits with 1 if anything is missing or damaged."
    })
final class TierVerify implements Callable<Integer> {
  private final Console console;
  private volatile String progress = "listing the store";

  private boolean sound = true;

  @Parameters(paramLabel = "TOPIC", description = "Names or ids (default: all in the store).")
  List<String> topics = List.of();

  @Mixin StoreOptions source = new StoreOptions();
  @Mixin JsonOption json = new JsonOption();

  @Option(names = "--quick", description = "Compare only the names and sizes of objects.")
  boolean quick;

  TierVerify(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    Logging.forCommand(console.err());

    try (OpenStore store = new OpenStore(source.settings());
        var _ = Progress.show(console, () -> progress)) {
      for (List<TopicIdPartition> topic : store.topics(topics)) {
        progress = "reading " + topic.getFirst().topic();
        try {
          Verification.ofTopic(store, topic, !quick, this::report);
        } catch (CommandFailure failure) {
          console.failure(failure);
          sound = false;
        }
      }
    }
    return sound ? ExitCode.OK : ExitCode.FAILED;
  }

  private void report(Verification found) {
    sound &= found.problems().isEmpty();
    StoredPartition stored = StoredPartition.of(found.manifest());
    if (json.wanted()) {
      Map<String, Object> line = stored.toJson();
      line.put("unlisted_objects", found.unlisted());
      line.put("problems", found.problems());
      line.put("owner", found.owner().map(Owner::clusterId).orElse(""));
      console.json(line);
    } else {
      console.line(
          stored
              + (found.problems().isEmpty() ? "  ok" : "  DAMAGED")
              + (found.unlisted() == 0
                  ? ""
                  : "  (objects outside the manifest: " + found.unlisted() + ")"));
      found.problems().forEach(problem -> console.line("  " + problem));
    }
    console.flush();
  }
}
