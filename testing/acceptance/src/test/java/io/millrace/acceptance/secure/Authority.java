package io.millrace.acceptance.secure;

import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// An authority of the test's own, whose certificates `openssl` makes.
public final class Authority {

  private static final String NEW_KEY =
      "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 ";

  private final Path directory;

  public Authority(Path directory) {
    this.directory = directory;
    openssl(
        NEW_KEY
            + "-subj /CN=authority -keyout %s -out %s"
                .formatted(directory.resolve("ca.key"), ca()));
  }

  /// Whom everybody trusts.
  public Path ca() {
    return directory.resolve("ca.pem");
  }

  /// Where a node's or a client's certificate lies, with its key.
  Path store(String name) {
    return directory.resolve(name + ".pem");
  }

  /// Puts a new key with a new certificate into a node's or a client's store.
  public Path renew(String name) {
    return renew(name, "IP:127.0.0.1");
  }

  /// The same for another host, given as a subject alternative name.
  public Path renew(String name, String host) {
    Path key = directory.resolve(name + ".key");
    Path certificate = directory.resolve(name + ".crt");
    openssl(
        NEW_KEY
            + "-subj /CN=%s -addext subjectAltName=%s -CA %s -CAkey %s -keyout %s -out %s"
                .formatted(name, host, ca(), directory.resolve("ca.key"), key, certificate));
    try {
      Path store = store(name);
      FileTime before = Files.exists(store) ? Files.getLastModifiedTime(store) : null;
      Files.writeString(
          store, Files.readString(key) + Files.readString(certificate) + Files.readString(ca()));
      if (before != null) {
        // The clock of a file system may stand still for some milliseconds.
        Files.setLastModifiedTime(store, FileTime.fromMillis(before.toMillis() + 1_000));
      }
      return store;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The certificate that a listener shows to `name`.
  String shownBy(String address, String name) {
    String shown =
        openssl(
            "s_client -connect %s -CAfile %s -cert %s -key %s"
                .formatted(address, ca(), store(name), store(name)));
    String end = "-----END CERTIFICATE-----";
    return shown.substring(shown.indexOf("-----BEGIN CERT"), shown.indexOf(end) + end.length());
  }

  private static String openssl(String arguments) {
    List<String> words = new ArrayList<>(Arrays.asList(arguments.split(" ")));
    return Program.ofSystem("openssl", "openssl", words.toArray(String[]::new))
        .run()
        .expectSuccess()
        .out();
  }
}
