package io.millrace.cli.cert;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.toolkit.cert.Pem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Issues certificates and CRLs with `openssl ca`. The certificate `NAME-VARIANT` has the subject
/// and the key of `NAME`.
record CompanyCa(Path directory) {
  static final String CA =
      "basicConstraints=critical,CA:true\nkeyUsage=critical,keyCertSign,cRLSign";
  static final String SERVER = "subjectAltName=IP:127.0.0.1";
  static final Duration YEAR = Duration.ofDays(365);

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  record Result(int status, String output) {}

  /// @param issuer the name itself for a root
  X509Certificate issue(String name, String issuer, Duration lasts, String... extensions) {
    if (Files.notExists(directory.resolve(key(name)))) {
      succeed("genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out " + key(name));
    }
    succeed(
        "req -new -key %s -subj /O=Example/CN=%s -out request".formatted(key(name), base(name)));
    configure("", "subjectKeyIdentifier=hash\n" + String.join("\n", extensions));
    succeed(
        "%s %s -notext -extensions e -in request -out %s.crt -startdate %s -enddate %s"
            .formatted(
                signer(issuer),
                name.equals(issuer) ? "-selfsign" : "-cert " + issuer + ".crt",
                name,
                fromNow(YEAR.negated()),
                fromNow(lasts)));
    return certificate(name);
  }

  /// @param entries as `NAME:REASON`
  String crl(String issuer, int number, String extension, String... entries) {
    var index = new StringBuilder();
    for (String entry : entries) {
      String[] parts = entry.split(":", 2);
      index.append(
          "R\t%s\t%s,%s\t%X\tunknown\t/CN=%s\n"
              .formatted(
                  fromNow(YEAR),
                  fromNow(Duration.ZERO),
                  parts[1],
                  certificate(parts[0]).getSerialNumber(),
                  parts[0]));
    }
    configure(index.toString(), "2.5.29.20=ASN1:INTEGER:" + number + "\n" + extension);
    return succeed(
            signer(issuer) + " -cert " + issuer + ".crt -gencrl -crldays 7 -crlexts e -out crl")
        .read("crl");
  }

  X509Certificate certificate(String name) {
    return Pem.certificates(directory.resolve(name + ".crt")).getFirst();
  }

  List<X509Certificate> certificates(String names) {
    return Stream.of(names.split(" ")).map(this::certificate).toList();
  }

  /// A file with these certificates in this order, and with the key of each `NAME.key`.
  Path bundle(String file, String names) {
    var text = new StringBuilder();
    Stream.of(names.split(" "))
        .forEach(it -> text.append(read(it.endsWith(".key") ? it : it + ".crt")));
    return write(file, text.toString());
  }

  /// Whether OpenSSL accepts the first certificate of a server's file, which has the others.
  boolean verifies(Path trusted, Path server) {
    return openssl(
                "verify -purpose sslserver -no-CApath -no-CAstore -CAfile %s -untrusted %s %s"
                    .formatted(trusted, server, server))
            .status
        == 0;
  }

  private void configure(String index, String extensions) {
    write("index", index);
    write("serial", "4%015X\n".formatted(System.nanoTime()));
    write(
        "ca.conf",
        """
        [ca]
        default_ca=c
        [c]
        database=index
        serial=serial
        new_certs_dir=.
        default_md=sha256
        policy=p
        [p]
        commonName=optional
        organizationName=optional
        [e]
        """
            + extensions
            + "\nauthorityKeyIdentifier=keyid\n");
  }

  private static String signer(String issuer) {
    return "ca -batch -preserveDN -config ca.conf -keyfile " + key(issuer);
  }

  private static String base(String name) {
    return name.replaceFirst("-.*", "");
  }

  private static String key(String name) {
    return base(name) + ".key";
  }

  private static String fromNow(Duration duration) {
    return TIME.format(Instant.now().plus(duration));
  }

  Path write(String file, String text) {
    try {
      return Files.writeString(directory.resolve(file), text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String read(String file) {
    try {
      return Files.readString(directory.resolve(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private CompanyCa succeed(String arguments) {
    Result result = openssl(arguments);
    assertThat(result.status).as(arguments + ": " + result.output).isZero();
    return this;
  }

  private Result openssl(String arguments) {
    List<String> command = new ArrayList<>(List.of("openssl"));
    command.addAll(List.of(arguments.split(" ")));
    try {
      Process process =
          new ProcessBuilder(command)
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Result(process.onExit().join().exitValue(), output);
    } catch (IOException e) {
      throw new UncheckedIOException("this test needs openssl", e);
    }
  }
}
