package io.millrace.cli.health;

import io.millrace.cli.client.ClientOptions;
import io.millrace.cli.client.HostPort;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.probe.Measurements;
import io.millrace.toolkit.probe.Measurements.Count;
import io.millrace.toolkit.probe.Measurements.Snapshot;
import io.millrace.toolkit.probe.Probe;
import io.millrace.toolkit.probe.ProbeMetrics;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace probe`.
@Command(
    name = "probe",
    mixinStandardHelpOptions = true,
    description = {
      "Measure availability and latency by writing, reading and committing through every broker.",
      "With --duration, prints the result, and exits with 1 if a check failed or a record is missing."
    })
public final class ProbeCommand implements Callable<Integer> {
  private static final Duration FOREVER = Duration.ofDays(100 * 365);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Console console;

  @Option(names = "--duration", paramLabel = "SECONDS", description = "Default: until stopped.")
  @Nullable Integer seconds;

  @Option(
      names = "--listener",
      paramLabel = "[HOST]:PORT",
      description = "Serve /metrics here (default without --duration: 127.0.0.1:9405).")
  @Nullable String listener;

  @Option(
      names = "--interval",
      paramLabel = "MS",
      description = "Between two records of a partition (default: 250).")
  int intervalMs = 250;

  @Option(
      names = "--max-delay",
      paramLabel = "MS",
      description =
          "A check fails unless it succeeds this soon after its due time (default: 1000).")
  int maxDelayMs = 1_000;

  @Option(
      names = "--topic",
      paramLabel = "NAME",
      description = "Must contain 'probe'; created if missing (default: ${DEFAULT-VALUE}).")
  String topic = "__millrace_probe";

  @Option(
      names = "--group-prefix",
      paramLabel = "TEXT",
      description = "Of the groups that commit (default: ${DEFAULT-VALUE}).")
  String groupPrefix = "millrace-probe-";

  @Mixin ClientOptions client = new ClientOptions();
  @Mixin JsonOption json = new JsonOption();

  public ProbeCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws InterruptedException {
    Probe.Settings settings = settings();
    InetSocketAddress address = address();
    Logging.forCommand(console.err());
    var results = new Measurements(settings.maxDelay());
    try (var metrics = address == null ? null : new ProbeMetrics(address, results);
        var probe =
            seconds == null && !client.hasTimeout()
                ? awaitCluster(settings, results)
                : connect(settings, results)) {
      Deadline.current().lift();
      probe.warmUp();
      console.note(
          "probing "
              + client.bootstrap()
              + (metrics == null ? "" : "; /metrics on port " + metrics.port()));
      probe.measure(seconds == null ? FOREVER : Duration.ofSeconds(seconds));
      return report(results.snapshot(), results.uncoveredBrokers());
    } catch (IOException e) {
      throw CommandFailure.failed(
          "cannot listen on " + address + ": " + e.getMessage(), "choose another --listener");
    } catch (KafkaException e) {
      throw Failures.of(client.bootstrap(), e);
    }
  }

  private Probe connect(Probe.Settings settings, Measurements results) {
    Map<String, Object> config = client.connect();
    config.replace("client.id", "millrace-cli", "millrace-probe");
    if (!client.hasTimeout()) {
      // Applications wait for a frozen broker as long as Kafka's default says.
      config.remove("request.timeout.ms", client.timeoutSeconds() * 1_000);
      config.remove("default.api.timeout.ms", client.timeoutSeconds() * 1_000);
    }
    return new Probe(config, settings, results, console::note);
  }

  /// An outage at the start is measured like any other. Wrong settings still end the command.
  private Probe awaitCluster(Probe.Settings settings, Measurements results)
      throws InterruptedException {
    Deadline.current().lift();
    for (int attempt = 0; ; attempt++) {
      long startNs = System.nanoTime();
      try {
        return connect(settings, results);
      } catch (CommandFailure e) {
        if (e.exitCode() != ExitCode.UNREACHABLE || e.getCause() == null) {
          throw e;
        }
        if (attempt == 0) {
          console.note(e.message() + "; counting failed checks until the cluster responds");
        }
      }
      Thread.sleep(RETRY_DELAY);
      results.onUnreachable(Duration.ofNanos(System.nanoTime() - startNs), settings.interval());
    }
  }

  private Probe.Settings settings() {
    if (intervalMs < 1
        || intervalMs > maxDelayMs
        || (seconds != null && intervalMs > seconds * 1_000L)) {
      throw CommandFailure.usage(
          "--interval must be at least 1 ms, and at most --max-delay and --duration", "");
    }
    if (!topic.contains("probe")) {
      throw CommandFailure.usage(
          "--topic must contain 'probe'",
          "the probe adds records and partitions, so it needs a topic of its own");
    }
    return new Probe.Settings(
        topic, groupPrefix, Duration.ofMillis(intervalMs), Duration.ofMillis(maxDelayMs));
  }

  private @Nullable InetSocketAddress address() {
    if (listener == null) {
      return seconds == null ? new InetSocketAddress("127.0.0.1", 9405) : null;
    }
    String complete =
        listener.startsWith(":") && !listener.startsWith("::") ? "0.0.0.0" + listener : listener;
    var address = HostPort.parse(complete, "--listener " + listener, "--listener :9405");
    return new InetSocketAddress(address.getHostString(), address.getPort());
  }

  private int report(Snapshot result, List<Integer> uncovered) {
    Count total = result.total();
    double availability = 1 - (double) total.failed() / total.checks();
    Double p50 = percentileMs(result, 50);
    Double p99 = percentileMs(result, 99);
    Double max = percentileMs(result, 100);
    if (json.wanted()) {
      List<Object> targets = new ArrayList<>();
      result
          .counts()
          .forEach((target, count) -> {
            if (count.checks() > 0) {
              targets.add(
                  Json.object(
                      "broker",
                      target.broker(),
                      "operation",
                      target.operation().toString(),
                      "checks",
                      count.checks(),
                      "failed",
                      count.failed()));
            }
          });
      Map<String, @Nullable Object> object = new LinkedHashMap<>();
      object.put("availability", availability);
      object.put("unavailable_seconds", result.unavailableSeconds());
      object.put("missing", result.missing());
      object.put("p50_ms", p50);
      object.put("p99_ms", p99);
      object.put("max_ms", max);
      object.put("uncovered_brokers", uncovered);
      object.put("targets", targets);
      console.json(object);
    } else {
      console.line(
          String.format(
              Locale.ROOT,
              "availability %.3f %% of %,d checks; unavailable for %.1f s",
              100 * availability,
              total.checks(),
              result.unavailableSeconds()));
      console.line(
          max == null
              ? "no record was read"
              : String.format(
                  Locale.ROOT,
                  "end-to-end latency: p50 %.1f ms, p99 %.1f ms, max %.1f ms",
                  p50,
                  p99,
                  max));
      console.line("missing records: " + result.missing());
      result
          .counts()
          .forEach((target, count) -> {
            if (count.failed() > 0) {
              console.line(
                  "  %s: %s of %s %s checks failed"
                      .formatted(
                          target.broker() < 0 ? "no known broker" : "broker " + target.broker(),
                          count.failed(),
                          count.checks(),
                          target.operation()));
            }
          });
      uncovered.forEach(id ->
          console.line(
              "  broker " + id + " leads no partition of " + topic + ", and is not measured"));
    }
    return total.failed() + result.missing() == 0 ? ExitCode.OK : ExitCode.FAILED;
  }

  private static @Nullable Double percentileMs(Snapshot result, double percentile) {
    var micros = result.latencyMicros();
    return micros.getTotalCount() == 0 ? null : micros.getValueAtPercentile(percentile) / 1e3;
  }
}
