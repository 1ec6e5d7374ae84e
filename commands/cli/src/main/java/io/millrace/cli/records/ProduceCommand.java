package io.millrace.cli.records;

import io.millrace.cli.client.ClientOptions;
import io.millrace.cli.client.ClientWarnings;
import io.millrace.cli.command.AcceptOption;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.Progress;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.input.TextInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace produce`: records from a file or standard input to a topic.
@Command(
    name = "produce",
    mixinStandardHelpOptions = true,
    description = {
      "Write records from a file or standard input to a topic, one per line.",
      "Input is validated before sending; an error names the line.",
      "Succeeds only if every record was acknowledged."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  echo hello | millrace produce greetings",
      "  millrace produce orders -f orders.txt -K '\\t'            key, tab, value",
      "  millrace produce orders -f orders.json --key-field id    JSON objects",
      "  millrace produce orders -f orders.csv -i csv --key-field id",
      "  millrace consume orders --from-beginning -e --json > dump",
      "  millrace produce copy -f dump -i dump                    the same records again",
      "  millrace produce orders --format '%%k %%v\\n' --null ''    a key alone deletes (tombstone)"
    })
public final class ProduceCommand implements Callable<Integer> {
  private static final Set<String> CODECS = Set.of("none", "gzip", "snappy", "lz4", "zstd");
  private static final Set<String> ACKS = Set.of("all", "-1", "0", "1");
  private static final int DEFAULT_MAX_REQUEST_BYTES = 1 << 20;

  private final Console console;

  @Parameters(
      paramLabel = "TOPIC",
      arity = "0..1",
      description = "The topic; needed unless the input names one for each record.")
  @Nullable String topic;

  @Mixin InputOptions input = new InputOptions();

  @Option(
      names = {"-H", "--header"},
      paramLabel = "NAME=VALUE",
      description = "A header of every record. Repeatable.")
  Map<String, String> headers = new LinkedHashMap<>();

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      description = "Write to this partition (default: by key, as Java clients do).")
  @Nullable Integer partition;

  @Option(
      names = {"-z", "--compression"},
      paramLabel = "CODEC",
      defaultValue = "none",
      description = "none, gzip, snappy, lz4 or zstd (default: ${DEFAULT-VALUE}).")
  String compression = "none";

  @Option(
      names = "--acks",
      paramLabel = "N",
      defaultValue = "all",
      description = "all, 1 or 0 (default: ${DEFAULT-VALUE}).")
  String acks = "all";

  @Mixin AcceptOption accept = new AcceptOption();
  @Mixin ClientOptions client = new ClientOptions();
  @Mixin JsonOption json = new JsonOption();

  public ProduceCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException {
    requireOptions();
    Logging.forCommand(console.err());
    long startedNs = System.nanoTime();
    try (Input source = input.open(console);
        var warnings = ClientWarnings.listen(client.bootstrap())) {
      Map<String, Object> config = config();
      try (var producer =
              new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
          var expired = new ExpiredRecords(config, accept)) {
        var delivery = new Delivery(producer, warnings, topic, partition, headers);
        var run =
            new ProduceRun(
                console,
                input,
                delivery,
                new Destinations(producer, warnings, config),
                expired,
                partition);
        Deadline deadline = Deadline.current();
        deadline.renew();
        deadline.track(delivery::acknowledged, () -> run.isWaiting() || delivery.hasFailed());
        try (var _ =
            StallNotes.of(this::tell, warnings, run::isWaiting, delivery::acknowledged, true)) {
          run.check(source, maxBytes(config));
          startedNs = System.nanoTime();
          finish(producer, run, source, delivery, startedNs);
        }
      }
    } catch (KafkaException e) {
      throw Failures.of(topic == null ? "records" : "topic " + topic, e);
    } catch (IOException e) {
      throw CommandFailure.usage(
          "cannot read " + input.name() + ": " + TextInput.reason(e), "name a file, or pipe text");
    }
    return ExitCode.OK;
  }

  /// Sends everything, and tells what was written even if something was not.
  private void finish(
      Producer<?, ?> producer, ProduceRun run, Input source, Delivery delivery, long startedNs)
      throws IOException {
    Deadline.current()
        .explain(() -> {
          report(delivery, (System.nanoTime() - startedNs) / 1e9);
          return delivery.timedOut();
        });
    CommandFailure failure = null;
    // Nothing is drawn over what a person types.
    try (var _ =
        console.typed()
            ? null
            : Progress.show(
                console, () -> delivery.acknowledged() + " records to " + delivery.topics())) {
      run.send(source, this::tell);
    } catch (CommandFailure e) {
      failure = e;
    }
    producer.flush();
    report(delivery, (System.nanoTime() - startedNs) / 1e9);
    delivery.requireSound();
    if (failure != null) {
      throw failure;
    }
  }

  /// Prints a line in place of the progress line; what a person types stays.
  private void tell(String text) {
    console.note((console.terminal() && !console.typed() ? "\r\033[K" : "") + text);
  }

  /// Names every option that is wrong, not only the first.
  private void requireOptions() {
    input.resolve();
    List<String> wrong = new ArrayList<>();
    if (!CODECS.contains(compression)) {
      wrong.add("--compression " + compression + " is not one of none, gzip, snappy, lz4, zstd");
    }
    if (!ACKS.contains(acks)) {
      wrong.add("--acks " + acks + " is not one of all, 1, 0");
    }
    if (topic == null && !input.namesTopics()) {
      wrong.add("the topic is missing: millrace produce TOPIC");
    }
    if (!wrong.isEmpty()) {
      throw CommandFailure.usage(String.join("\n  ", wrong), "see: millrace produce --help");
    }
  }

  private Map<String, Object> config() {
    Map<String, Object> config = client.connect();
    int timeoutMs = client.timeoutSeconds() * 1_000;
    config.putIfAbsent("acks", acks);
    config.putIfAbsent("compression.type", compression);
    config.putIfAbsent("linger.ms", 5);
    config.putIfAbsent("batch.size", 1 << 17);
    // Leaves time to retry at a new leader. A user's value is text, so it is not replaced.
    config.replace("request.timeout.ms", timeoutMs, timeoutMs / 3 * 2);
    int attemptMs = millis(config, "request.timeout.ms") + millis(config, "linger.ms");
    config.putIfAbsent("delivery.timeout.ms", Math.max(timeoutMs, attemptMs));
    config.putIfAbsent("max.block.ms", timeoutMs);
    return config;
  }

  private static int millis(Map<String, Object> config, String key) {
    return (int) ConfigDef.parseType(key, config.get(key), ConfigDef.Type.INT);
  }

  private static long maxBytes(Map<String, Object> config) {
    return Long.parseLong(
        config.getOrDefault("max.request.size", DEFAULT_MAX_REQUEST_BYTES).toString().strip());
  }

  private void report(Delivery delivery, double seconds) {
    long records = delivery.acknowledged();
    if (json.wanted()) {
      console.json(
          Json.object(
              "topic", delivery.topics(),
              "records", records,
              "bytes", delivery.bytes(),
              "seconds", Math.round(seconds * 1e3) / 1e3,
              "without_key", delivery.withoutKey()));
    } else {
      String keyless =
          input.hasKeys() && delivery.withoutKey() > 0
              ? String.format(Locale.ROOT, ", %,d without a key", delivery.withoutKey())
              : "";
      console.note(
          String.format(
              Locale.ROOT,
              "%,d records to %s in %.2f s%s",
              records,
              delivery.topics(),
              seconds,
              keyless));
    }
  }
}
