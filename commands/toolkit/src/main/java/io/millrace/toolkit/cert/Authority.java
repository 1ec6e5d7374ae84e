package io.millrace.toolkit.cert;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import io.millrace.security.certificate.Certificates;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.OwnerFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A small certificate authority in a directory.
public final class Authority {
  /// A certificate begins a day early and includes its last second, and Apple's clients refuse a
  /// server's that spans more than 825 days.
  public static final int DEFAULT_DAYS = 823;

  /// How long the authority itself is good.
  private static final int YEARS = 10;

  private static final int DAYS_A_YEAR = 365;

  /// More than 100 years would not fit into some clients' clocks.
  private static final int MOST_DAYS = 36_500;

  private static final String SIGNER = "ca";
  private static final String SUBJECT = "subject";

  private final Path directory;

  /// @param directory where its files lie, or will lie
  public Authority(Path directory) {
    this.directory = directory;
  }

  public Path directory() {
    return directory;
  }

  /// @throws CommandFailure if no certificate can last that long
  public static void requireValidity(int days) {
    if (days < 1 || days > MOST_DAYS) {
      throw CommandFailure.usage("--days " + days + " is not allowed", "from 1 to " + MOST_DAYS);
    }
  }

  /// What everybody trusts.
  public Path certificate() {
    return directory.resolve("ca.pem");
  }

  public Path key() {
    return directory.resolve("ca-key.pem");
  }

  /// Whether the authority is there.
  public boolean exists() {
    return Files.exists(certificate()) || Files.exists(key());
  }

  /// Makes the authority, unless it is there.
  ///
  /// @param name in its certificate
  public void create(String name) {
    if (exists()) {
      return;
    }
    Entry made =
        inStore(store -> {
          store.generate(
              SIGNER,
              name,
              DAYS_A_YEAR * YEARS,
              List.of("bc:critical=ca:true", "ku:critical=keyCertSign,cRLSign"),
              "");
          return store.entry(SIGNER);
        });
    install(new Signer(made.key(), made.chain()), List.of());
  }

  /// Signs with this CA from now on. The certificates are written first: with the former CA among
  /// `others`, an interruption leaves a key that has its certificate.
  ///
  /// @param others further CAs that [#certificate] lists
  public void install(Signer signer, List<X509Certificate> others) {
    try {
      Files.createDirectories(directory);
      trust(Stream.concat(signer.chain().stream(), others.stream()).toList());
      OwnerFile.write(key(), Pem.text(signer.key()));
    } catch (IOException e) {
      throw unwritten(e);
    }
  }

  /// Replaces the content of [#certificate], which other users may read.
  public void trust(List<X509Certificate> certificates) throws IOException {
    Path written = directory.resolve("ca.pem.new");
    String text = Pem.text(certificates.stream().distinct().toList());
    Files.writeString(written, text, CREATE, TRUNCATE_EXISTING, SYNC);
    Files.move(written, certificate(), StandardCopyOption.ATOMIC_MOVE);
  }

  /// With the key's first valid certificate: during a replacement, a later one may be the next
  /// CA's.
  ///
  /// @throws CommandFailure if the key is missing
  public Signer signer() {
    if (!hasKey()) {
      throw CommandFailure.failed(
          "the CA's key " + key() + " is missing",
          "restore it from a copy, or replace the CA: see millrace cert ca --help");
    }
    return Signer.read(
        certificate(),
        key(),
        ofKey ->
            List.of(
                ofKey.stream()
                    .filter(Certificates::isCurrent)
                    .findFirst()
                    .orElse(ofKey.getFirst())));
  }

  public boolean hasKey() {
    return Files.exists(key());
  }

  /// Makes a key and its certificate, for servers and clients.
  ///
  /// @param name of the certificate and of its file
  /// @param hosts names and addresses at which clients reach the server; empty for a client
  /// @return the file with both
  public Path issue(String name, List<String> hosts, int days) {
    return issue(name, hosts, days, directory.resolve(name + ".pem"));
  }

  /// The same into a given file.
  public Path issue(String name, List<String> hosts, int days, Path file) {
    Signer signer = signer();
    List<String> extensions =
        new ArrayList<>(List.of("ku:critical=digitalSignature", "eku=serverAuth,clientAuth"));
    if (!hosts.isEmpty()) {
      extensions.add(
          "san=" + hosts.stream().map(Hosts::alternativeName).collect(Collectors.joining(",")));
    }
    Entry made =
        inStore(store -> {
          store.put(SIGNER, new Entry(signer.key(), signer.chain()));
          store.generate(SUBJECT, name, days, extensions, SIGNER);
          return store.entry(SUBJECT);
        });
    try {
      var issued = new IssuedCertificates(directory);
      issued.recordBeforeReplacing(file);
      issued.record(made.chain().getFirst());
      OwnerFile.write(file, Pem.text(made.key()) + Pem.text(made.chain()));
    } catch (IOException e) {
      throw unwritten(e);
    }
    return file;
  }

  /// Whether a certificate is good for so many days yet.
  public static boolean lasts(Path file, int days) {
    return Files.exists(file) && Facts.of(Pem.leaf(file), Instant.now()).daysLeft() >= days;
  }

  private CommandFailure unwritten(IOException e) {
    return new CommandFailure(
        ExitCode.FAILED, "cannot write certificates to " + directory + ": " + e, "", e);
  }

  private record Entry(PrivateKey key, List<X509Certificate> chain) {}

  private interface Work {
    Entry with(Store store) throws IOException, GeneralSecurityException;
  }

  /// Keys pass from and to `keytool` in a store that lives for a moment.
  private Entry inStore(Work work) {
    Path file = directory.resolve("keytool-" + ProcessHandle.current().pid() + ".p12");
    try {
      Files.createDirectories(directory);
      byte[] random = new byte[16];
      new SecureRandom().nextBytes(random);
      try {
        return work.with(new Store(file, HexFormat.of().formatHex(random)));
      } finally {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw unwritten(e);
    } catch (GeneralSecurityException e) {
      throw new CommandFailure(ExitCode.FAILED, "cannot create the certificate: " + e, "", e);
    }
  }

  private record Store(Path file, String password) {
    void generate(String alias, String name, int days, List<String> extensions, String signer) {
      Keytool.generate(file, password, alias, name, days, extensions, signer);
    }

    void put(String alias, Entry entry) throws IOException, GeneralSecurityException {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setKeyEntry(
          alias, entry.key(), password.toCharArray(), entry.chain().toArray(Certificate[]::new));
      OwnerFile.write(file, "");
      try (OutputStream out = Files.newOutputStream(file)) {
        store.store(out, password.toCharArray());
      }
    }

    Entry entry(String alias) throws IOException, GeneralSecurityException {
      KeyStore store = KeyStore.getInstance("PKCS12");
      try (InputStream in = Files.newInputStream(file)) {
        store.load(in, password.toCharArray());
      }
      Key key = store.getKey(alias, password.toCharArray());
      List<X509Certificate> chain = new ArrayList<>();
      for (Certificate each : store.getCertificateChain(alias)) {
        chain.add((X509Certificate) each);
      }
      return new Entry((PrivateKey) key, chain);
    }
  }
}
