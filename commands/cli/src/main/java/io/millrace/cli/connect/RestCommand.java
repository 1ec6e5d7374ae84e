package io.millrace.cli.connect;

import io.millrace.cli.command.JsonOption;
import io.millrace.connect.rest.ConnectClient;
import io.millrace.connect.rest.ConnectorStatus;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// A command that calls a worker's REST API.
public abstract class RestCommand extends WorkerCommand {
  protected static final int DEFAULT_TIMEOUT_SECONDS = 60;

  @Option(
      names = "--url",
      paramLabel = "URL",
      description = "Any Connect worker (default: $MILLRACE_CONNECT_URL, else the local worker).")
  String url = System.getenv().getOrDefault("MILLRACE_CONNECT_URL", "");

  @Option(
      names = "--worker-tls",
      paramLabel = "FILE",
      description =
          "The worker's CA and your certificate, as Kafka's ssl.* properties (default: $MILLRACE_CONNECT_TLS).")
  String tlsFile = System.getenv().getOrDefault("MILLRACE_CONNECT_TLS", "");

  @Mixin protected JsonOption json = new JsonOption();

  /// A command without Kafka client options, which have their own `--timeout`.
  public abstract static class WithTimeout extends RestCommand {
    @Option(
        names = "--timeout",
        paramLabel = "SECONDS",
        description = "The limit for each request or state change (default: 60).")
    int timeoutSeconds = DEFAULT_TIMEOUT_SECONDS;

    @Mixin UnusedProfile profile = new UnusedProfile();

    protected WithTimeout(Console console) {
      super(console);
    }

    @Override
    protected final int timeoutSeconds() {
      return timeoutSeconds;
    }
  }

  protected RestCommand(Console console) {
    super(console);
  }

  protected abstract int timeoutSeconds();

  protected final Duration timeout() {
    if (timeoutSeconds() < 1) {
      throw CommandFailure.usage("--timeout " + timeoutSeconds(), "allowed: 1 or more");
    }
    return Duration.ofSeconds(timeoutSeconds());
  }

  /// Whether the command addresses the worker of [#directory].
  protected final boolean isLocal() throws IOException {
    return url.isEmpty()
        || directory().running().filter(worker -> worker.hasAddress(url)).isPresent();
  }

  protected final ConnectClient connect() throws IOException {
    Path tls = tlsFile.isEmpty() ? null : Path.of(tlsFile);
    if (!isLocal()) {
      return new ConnectClient(url, tls, timeout());
    }
    var local =
        directory()
            .running()
            .orElseThrow(() ->
                new CommandFailure(
                    ExitCode.UNREACHABLE,
                    "no Connect worker is running in " + directory().path(),
                    "start one with millrace connect start, or select one with --url http://HOST:8083"));
    String credentials = directory().restCredentials().read();
    // Over HTTPS, the user's name of the host may be the only one in the certificate.
    String address = url.startsWith("https:") ? url : local.url();
    return new ConnectClient(
        credentials == null
            ? address
            : address.replace("://", "://" + credentials.replace("/", "%2F") + "@"),
        tls,
        timeout());
  }

  /// @return the exit status
  protected final int print(ConnectorStatus status, boolean withTraces) {
    print(status.toJson(), status.lines(withTraces));
    return status.failed() ? ExitCode.FAILED : ExitCode.OK;
  }

  protected final void print(Object asJson, List<String> asText) {
    if (json.wanted()) {
      console.json(asJson);
    } else {
      asText.forEach(console::line);
    }
  }
}
