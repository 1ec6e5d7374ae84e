package io.millrace.cli.init;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.cert.Authority;
import io.millrace.toolkit.cert.Facts;
import io.millrace.toolkit.cert.Pem;
import io.millrace.toolkit.cert.Signer;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that name a company's CA.
final class CaOptions {
  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description = "Your own CA instead of a new one: its certificate and its issuers', as PEM.")
  @Nullable Path certificates;

  @Option(
      names = "--ca-key",
      paramLabel = "FILE",
      description = "Its unencrypted key, which is copied (default: the key in --ca).")
  @Nullable Path key;

  boolean isGiven() {
    return certificates != null || key != null;
  }

  /// Null if the options name none.
  ///
  /// @throws CommandFailure if it cannot issue certificates
  @Nullable Signer read(Console console) {
    if (certificates == null) {
      if (key != null) {
        throw CommandFailure.usage("--ca-key needs --ca", "name the CA's certificate too");
      }
      return null;
    }
    if (key == null && !Pem.hasKey(certificates)) {
      throw CommandFailure.usage(certificates + " has no key", "name its key with --ca-key");
    }
    Signer signer = Signer.read(certificates, Objects.requireNonNullElse(key, certificates));
    signer.chain().forEach(Signer::requireCa);
    if (!signer.hasRoot()) {
      console.note(
          "warning: "
              + certificates
              + " lacks the root CA, which clients with OpenSSL or librdkafka must trust too");
    }
    for (X509Certificate certificate : signer.chain()) {
      Facts facts = Facts.of(certificate, Instant.now());
      if (facts.daysLeft() < Authority.DEFAULT_DAYS) {
        console.note(
            "warning: the CA %s %s, before the certificates that it signs"
                .formatted(facts.subject(), facts.end()));
      }
    }
    return signer;
  }
}
