package io.millrace.cli.cert;

import io.millrace.cli.client.HostPort;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.security.certificate.CertificatePaths;
import io.millrace.security.certificate.Certificates;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.cert.Advertised;
import io.millrace.toolkit.cert.Facts;
import io.millrace.toolkit.cert.Listener;
import io.millrace.toolkit.cert.Pem;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace cert check`.
@Command(
    name = "check",
    mixinStandardHelpOptions = true,
    description = {
      "Check the expiry and host names of listener certificates.",
      "Exits with 1 if one expires soon or clients would reject it."
    })
final class CertCheck implements Callable<Integer> {
  private final Console console;

  @Parameters(
      arity = "0..*",
      paramLabel = "HOST:PORT",
      description = "TLS listeners, by the addresses that clients use.")
  List<String> listeners = List.of();

  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "Check the certificates in a node's configuration; the node need not run.")
  @Nullable Path config;

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description = "The CA certificates that clients trust; without it the issuer is not checked.")
  @Nullable Path authority;

  @Option(
      names = "--days",
      paramLabel = "DAYS",
      description = "Minimum remaining validity in days (default: 30).")
  int days = 30;

  @Mixin JsonOption json = new JsonOption();

  CertCheck(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    Logging.forCommand(console.err());
    List<X509Certificate> authorities = authority == null ? List.of() : Pem.certificates(authority);
    if (listeners.isEmpty() && config == null) {
      throw CommandFailure.usage(
          "nothing to check", "name listeners as host:port, or a node's configuration with -c");
    }
    int status = ExitCode.OK;
    Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
    listeners.forEach(
        it -> addresses.put(it, HostPort.parse(it, "'" + it + "'", "node1.example.com:9092")));
    for (var address : addresses.entrySet()) {
      String host = address.getValue().getHostString();
      Listener shown = Listener.ask(host, address.getValue().getPort(), authorities);
      Facts facts = Facts.of(shown.chain().getFirst(), Instant.now());
      List<String> problems =
          problems(
              host,
              shown.fits(),
              new CertificatePaths(
                      authorities.isEmpty() ? shown.chain() : authorities, shown.chain())
                  .of(shown.chain().getFirst()));
      if (!shown.handshakeFailure().isEmpty()) {
        problems.add("the handshake fails: " + shown.handshakeFailure());
      }
      if (!shown.trusted()) {
        problems.add("clients that trust " + authority + " refuse it");
      }
      print(address.getKey(), facts, problems);
      status = problems.isEmpty() ? status : ExitCode.FAILED;
    }
    for (Advertised own : config == null ? List.<Advertised>of() : Advertised.by(config)) {
      Facts facts = Facts.of(own.path().getFirst(), Instant.now());
      List<String> problems = problems(own.host(), own.fits(), own.path());
      problems.addAll(own.problems());
      print(own.listener() + "://" + Utils.formatAddress(own.host(), own.port()), facts, problems);
      status = problems.isEmpty() ? status : ExitCode.FAILED;
    }
    return status;
  }

  private List<String> problems(String host, boolean fits, List<X509Certificate> path) {
    Facts facts = Facts.of(path.getFirst(), Instant.now());
    List<String> problems = new ArrayList<>();
    if (facts.daysLeft() < days) {
      problems.add(
          facts.daysLeft() < 0 ? "it has expired" : "it expires in less than " + days + " days");
    }
    if (facts.from().isAfter(Instant.now())) {
      problems.add("it is not valid before " + facts.from());
    }
    if (!fits) {
      problems.add(
          "it is not valid for "
              + host
              + ", but for "
              + (facts.hosts().isEmpty()
                  ? "no host"
                  : String.join(", ", Certificates.describeHosts(path.getFirst()))));
    }
    if (Certificates.isCurrent(path.getFirst())) {
      CertificatePaths.problem(path).ifPresent(problems::add);
    }
    return problems;
  }

  private void print(String listener, Facts facts, List<String> problems) {
    if (json.wanted()) {
      Map<String, Object> line = facts.json();
      line.put("listener", listener);
      line.put("problems", problems);
      console.json(line);
      return;
    }
    console.line(listener + "  " + facts.subject() + "  " + facts.end());
    problems.forEach(problem -> console.line("  " + problem));
  }
}
