package io.millrace.cli.node;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.OwnerFile;
import io.millrace.toolkit.cert.Authority;
import io.millrace.toolkit.input.NodeProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// The directory of `millrace dev --secure`: data, certificates, the password of a first user, and
/// settings for clients. What a start finds there it keeps.
///
/// Clients sign in by SCRAM, and the first user by PLAIN as well: old versions of librdkafka know
/// no other way. The password stands in files only, which nobody else can read.
final class SecureDev {
  private static final String USER = "admin";
  static final KafkaPrincipal PRINCIPAL = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, USER);
  private static final String NODE = "node";
  private static final int PASSWORD_BYTES = 18;

  /// A certificate that ends sooner is replaced.
  private static final int SPARE_DAYS = 30;

  private final Path home;
  private final int port;

  SecureDev(Path home, int port) {
    this.home = home;
    this.port = port;
  }

  private Path data() {
    return home.resolve("data");
  }

  private Path password() {
    return home.resolve(USER + ".password");
  }

  private Path clientFile() {
    return home.resolve("client.properties");
  }

  private Path librdkafkaFile() {
    return home.resolve("librdkafka.conf");
  }

  /// A node without TLS must not take the directory of one that has it.
  static void requireNone(Path data) {
    if (Files.exists(data.resolve(USER + ".password"))) {
      throw CommandFailure.usage(
          data + " belongs to a node with passwords", "add --secure, or name another --dir");
    }
  }

  /// Makes what is missing.
  ///
  /// @return the node's configuration
  Map<String, String> prepare() {
    if (Files.exists(home.resolve("meta.properties"))) {
      throw CommandFailure.usage(
          home + " belongs to a node without passwords",
          "leave --secure out, or name another --dir");
    }
    try {
      OwnerFile.createDirectories(home);
      if (!Files.exists(password())) {
        if (Files.exists(data())) {
          throw CommandFailure.failed(
              password() + " is missing, and the node stores only a hash of the password",
              "restore the file, or delete " + home + " to start over");
        }
        byte[] random = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(random);
        OwnerFile.write(
            password(), Base64.getUrlEncoder().withoutPadding().encodeToString(random) + "\n");
      }
      Authority authority = new Authority(home);
      authority.create("Millrace dev");
      if (!Authority.lasts(home.resolve(NODE + ".pem"), SPARE_DAYS)) {
        authority.issue(NODE, List.of("localhost", "127.0.0.1", "::1"), Authority.DEFAULT_DAYS);
      }
      String secret = Files.readString(password()).strip();
      writeClientFiles(authority.certificate(), secret);
      return properties(authority.certificate(), secret);
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.FAILED, "cannot prepare " + home + ": " + e, "name another --dir", e);
    }
  }

  private void writeClientFiles(Path trusted, String secret) throws IOException {
    OwnerFile.write(
        clientFile(),
        """
        bootstrap.servers=127.0.0.1:%d
        security.protocol=SASL_SSL
        ssl.truststore.type=PEM
        ssl.truststore.location=%s
        sasl.mechanism=SCRAM-SHA-512
        sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \
        username="%s" password="%s";
        """
            .formatted(port, trusted, USER, secret));
    OwnerFile.write(
        librdkafkaFile(),
        """
        bootstrap.servers=127.0.0.1:%d
        security.protocol=SASL_SSL
        ssl.ca.location=%s
        sasl.mechanism=PLAIN
        sasl.username=%s
        sasl.password=%s
        """
            .formatted(port, trusted, USER, secret));
  }

  /// Nodes need a listener of their own; whoever knows the address of this one needs a certificate.
  private Map<String, String> properties(Path trusted, String secret) {
    int controller = port + DevCommand.CONTROLLER_PORT_OFFSET;
    Map<String, String> properties = NodeProperties.local(1, port, controller, data());
    properties.put(
        "listeners",
        "CLIENTS://127.0.0.1:%d,NODES://127.0.0.1:0,CONTROLLER://127.0.0.1:%d"
            .formatted(port, controller));
    properties.put("inter.broker.listener.name", "NODES");
    properties.put("listener.security.protocol.map", "CLIENTS:SASL_SSL,NODES:SSL,CONTROLLER:SSL");
    properties.put("ssl.keystore.type", "PEM");
    properties.put("ssl.keystore.location", home.resolve(NODE + ".pem").toString());
    properties.put("ssl.truststore.type", "PEM");
    properties.put("ssl.truststore.location", trusted.toString());
    properties.put("ssl.client.auth", "required");
    properties.put(
        "listener.name.clients.sasl.enabled.mechanisms", "SCRAM-SHA-512,SCRAM-SHA-256,PLAIN");
    properties.put(
        "listener.name.clients.plain.sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required user_%s=\"%s\";"
            .formatted(USER, secret));
    properties.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    properties.put("super.users", "User:" + USER + ";User:CN=" + NODE);
    return properties;
  }

  /// The first start makes the first user.
  FormatChoices format() {
    FormatChoices format = new FormatChoices();
    if (!Files.exists(data().resolve("meta.properties"))) {
      format.users.add("SCRAM-SHA-512=[name=%s,password-file=%s]".formatted(USER, password()));
    }
    return format;
  }

  /// Lets the commands of this user find the settings.
  void announce(Console console) {
    try {
      RunningNodes.ofUser().announce(port, clientFile());
    } catch (IOException e) {
      console.note(
          "Cannot register this node's client settings for other commands: "
              + e
              + "; add --command-config "
              + clientFile());
    }
  }

  /// What people paste. Tested as it stands.
  ///
  /// @param at what commands need to reach a port that is not the usual one
  List<String> settings(String at) {
    return List.of(
        "      ./millrace user add alice" + at,
        "      ./millrace acl allow alice producer topic greetings" + at,
        "",
        "Clients authenticate as " + USER + ". These files hold their settings and password.",
        "Java:",
        "  var settings = new Properties();",
        "  settings.load(new FileReader(\"" + clientFile() + "\"));",
        "kcat:",
        "  kcat -F " + librdkafkaFile() + " -L",
        "Python:",
        "  settings = dict(line.strip().split('=', 1) for line in open('"
            + librdkafkaFile()
            + "'))",
        "  producer = confluent_kafka.Producer(settings)",
        "Kafka's tools:",
        "  kafka-topics.sh --bootstrap-server 127.0.0.1:"
            + port
            + " --command-config "
            + clientFile()
            + " --list");
  }
}
