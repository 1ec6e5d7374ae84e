package io.millrace.cli.cert;

import io.millrace.cli.command.JsonOption;
import io.millrace.security.certificate.CertificatePaths;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.cert.Facts;
import io.millrace.toolkit.cert.Pem;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace cert show`.
@Command(
    name = "show",
    mixinStandardHelpOptions = true,
    description =
        "Show names, issuer and expiry of the certificates in PEM files. Keys are not shown.")
final class CertShow implements Callable<Integer> {
  private final Console console;

  @Parameters(arity = "1..*", paramLabel = "FILE", description = "PEM files.")
  List<Path> files = List.of();

  @Mixin JsonOption json = new JsonOption();

  CertShow(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    for (Path file : files) {
      List<X509Certificate> all = Pem.certificates(file);
      List<X509Certificate> withKey = Pem.hasKey(file) ? CertificatePaths.leaves(all) : List.of();
      for (X509Certificate certificate : all) {
        boolean key = withKey.indexOf(certificate) == 0;
        Facts facts = Facts.of(certificate, Instant.now());
        if (json.wanted()) {
          Map<String, Object> line = facts.json();
          line.put("file", file.toString());
          line.put("key", key);
          console.json(line);
        } else {
          show(file, key, facts);
        }
      }
    }
    return ExitCode.OK;
  }

  private void show(Path file, boolean key, Facts facts) {
    console.line(file + (key ? "  (with its key)" : ""));
    console.line("  subject  " + facts.subject());
    if (!facts.hosts().isEmpty()) {
      console.line("  hosts    " + String.join(", ", facts.hosts()));
    }
    console.line("  issuer   " + facts.issuer());
    console.line("  serial   " + facts.serial());
    console.line("  end      " + facts.end());
    console.line("  sha256   " + facts.sha256());
  }
}
