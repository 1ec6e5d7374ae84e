package io.millrace.acceptance.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// A Kerberos key distribution center (MIT's, of Debian's package) as a process of its own, with
/// all its files in one directory.
public final class KerberosKdc implements AutoCloseable {

  private static final String REALM = "MILLRACE.TEST";
  private static final String PACKAGE = "krb5-kdc";

  private final Path directory = Suite.scratchDirectory("kdc");
  private final Program.Running process;

  public KerberosKdc() {
    int port = FreePorts.choose(1).getFirst();
    try {
      Files.writeString(
          config(),
          """
          [libdefaults]
            default_realm = %1$s
            dns_lookup_kdc = false
            dns_lookup_realm = false
            dns_canonicalize_hostname = false
            rdns = false
            udp_preference_limit = 1
          [realms]
            %1$s = {
              kdc = 127.0.0.1:%2$d
            }
          """
              .formatted(REALM, port));
      Files.writeString(
          directory.resolve("kdc.conf"),
          """
          [kdcdefaults]
            kdc_listen = 127.0.0.1:%2$d
            kdc_tcp_listen = 127.0.0.1:%2$d
          [realms]
            %1$s = {
              database_name = %3$s/principal
              key_stash_file = %3$s/stash
              acl_file = %3$s/acl
            }
          """
              .formatted(REALM, port, directory));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    of("/usr/sbin/kdb5_util", "create", "-s", "-r", REALM, "-P", "master").run().expectSuccess();
    process = of("/usr/sbin/krb5kdc", "-n").start();
  }

  private Program of(String program, String... arguments) {
    return Program.ofSystem(program, PACKAGE, arguments)
        .with("KRB5_CONFIG", config().toString())
        .with("KRB5_KDC_PROFILE", directory.resolve("kdc.conf").toString())
        .within(Duration.ofSeconds(60));
  }

  /// What clients and nodes know of the realm (`krb5.conf`).
  public Path config() {
    return directory.resolve("krb5.conf");
  }

  /// Adds a principal and returns its key table.
  ///
  /// @param name without the realm
  public Path principal(String name) {
    Path keys = directory.resolve(name.replace('/', '-') + ".keytab");
    admin("addprinc -randkey " + name);
    admin("ktadd -k " + keys + " " + name);
    return keys;
  }

  private void admin(String query) {
    of("/usr/sbin/kadmin.local", "-r", REALM, "-q", query).run().expectSuccess();
  }

  /// A name with the realm.
  public String full(String name) {
    return name + "@" + REALM;
  }

  @Override
  public void close() {
    process.close();
  }
}
