package io.millrace.cli.cert;

import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.cli.command.AcceptOption;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.PlanOutput;
import io.millrace.cli.init.CertificateName;
import io.millrace.security.certificate.Certificates;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.cert.Authority;
import io.millrace.toolkit.cert.Facts;
import io.millrace.toolkit.cert.Hosts;
import io.millrace.toolkit.cert.IssuedCertificates;
import io.millrace.toolkit.cert.Pem;
import io.millrace.toolkit.cert.Signer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace cert create`.
@Command(
    name = "create",
    mixinStandardHelpOptions = true,
    description = {
      "Create a key and a certificate, signed by the CA in the same directory.",
      "The first call also creates the CA: nodes and clients must trust ca.pem.",
      "ca-key.pem can sign a certificate for any name: keep it off the nodes."
    })
final class CertCreate implements Callable<Integer> {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]{0,63}");

  private final Console console;

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description = "The node or client. The file is NAME.pem, and the principal User:CN=NAME.")
  String name = "";

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "HOST",
      description = "For a node: its host names and IP addresses.")
  List<String> hosts = List.of();

  @Option(
      names = {"-d", "--dir"},
      paramLabel = "DIR",
      description = "The directory of the CA and its certificates (default: certs).")
  Path directory = Path.of("certs");

  @Option(
      names = "--days",
      paramLabel = "DAYS",
      description = "Validity in days (default: " + Authority.DEFAULT_DAYS + ").")
  int days = Authority.DEFAULT_DAYS;

  @Option(names = "--replace", description = "Replace an existing NAME.pem.")
  boolean replace;

  @Mixin AcceptOption accept = new AcceptOption();
  @Mixin JsonOption json = new JsonOption();

  CertCreate(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    if (!NAME.matcher(name).matches() || CertificateName.isReserved(name)) {
      throw CommandFailure.usage(
          "'" + name + "' cannot be a certificate's name", "letters, digits, and . _ - within");
    }
    Authority.requireValidity(days);
    hosts.forEach(Hosts::alternativeName);
    Path file = directory.resolve(name + ".pem");
    if (Files.exists(file) && !replace) {
      throw CommandFailure.failed(
          file + " exists",
          "add --replace to overwrite it, or inspect it: millrace cert show " + file);
    }
    Optional<X509Certificate> replaced = IssuedCertificates.leaf(file);
    var meaning = CertificateName.of(directory, name, hosts);
    if (meaning.superUser()) {
      Risk risk =
          Risk.of(
              Risk.Kind.EXPOSES_DATA,
              "certificate " + name,
              "CN=%s is a super user of the cluster: no ACL limits this key. Give an application another name, and renew nodes with millrace cert renew."
                  .formatted(meaning.commonName()));
      accept.require(Review.of(replace && meaning.renewal() ? risk : risk.requiringConsent()));
      PlanOutput.print(console, Review.of(risk));
    }
    Authority authority = new Authority(directory);
    boolean first = !authority.exists();
    authority.create("Millrace CA");
    if (!hosts.isEmpty()
        && replaced.filter(it -> Certificates.hosts(it).containsAll(hosts)).isEmpty()) {
      Signer.requirePermitted(authority.signer().chain(), meaning.commonName(), hosts);
    }
    authority.issue(meaning.commonName(), hosts, days, file);
    if (json.wanted()) {
      console.json(
          Json.object(
              "file", file.toString(),
              "ca", authority.certificate().toString(),
              "ca_created", first,
              "hosts", hosts,
              "days", days));
    } else {
      tell(authority, file, first);
    }
    Pem.certificates(file).stream()
        .flatMap(it -> Certificates.expiry(it).stream())
        .forEach(
            it -> console.note("warning: " + it + "; replace this CA with millrace cert ca add"));
    replaced.ifPresent(this::noteReplaced);
    return ExitCode.OK;
  }

  private void noteReplaced(X509Certificate old) {
    Facts facts = Facts.of(old, Instant.now());
    if (facts.daysLeft() >= 0 && !new IssuedCertificates(directory).isMarkedRevoked(old)) {
      console.note(
          "The old key stays valid until %s. To revoke it: millrace cert revoke %s --dir %s --execute"
              .formatted(facts.until(), facts.serial(), directory));
    }
  }

  private void tell(Authority authority, Path file, boolean first) {
    if (first) {
      console.line(
          authority.certificate() + "  the new CA, which all nodes and clients must trust");
    }
    console.line(file + "  key and certificate of " + name + ", for " + days + " days");
    console.note(
        """
        Settings of a node, and of a client that signs in by certificate:
          ssl.keystore.type=PEM
          ssl.keystore.location=%s
          ssl.truststore.type=PEM
          ssl.truststore.location=%s\
        """
            .formatted(file.toAbsolutePath(), authority.certificate().toAbsolutePath()));
    if (hosts.isEmpty()) {
      console.note("It has no host name, so only a client can use it, not a node.");
    }
  }
}
