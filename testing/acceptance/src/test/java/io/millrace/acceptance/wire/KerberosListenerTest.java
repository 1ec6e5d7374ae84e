package io.millrace.acceptance.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.KerberosKdc;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// A listener at which clients sign in with Kerberos tickets.
@OnlyMillrace
class KerberosListenerTest {

  private static final Path DIRECTORY = Suite.scratchDirectory("kerberos");
  private static final NodeProcess NODE =
      NodeProcess.withClientListener(DIRECTORY, "SASL_PLAINTEXT");
  private static final String CLIENTS = "localhost:" + NODE.port("CLIENTS");
  private static final String MODULE =
      "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true"
          + " keyTab=\"%s\" principal=\"%s\";";

  private static KerberosKdc kdc;
  private static Path alice;

  @BeforeAll
  static void start() throws IOException {
    kdc = new KerberosKdc();
    alice = kdc.principal("alice/office");
    NODE.with(
        """
        listeners=INTERNAL://127.0.0.1:%d,CLIENTS://%s,CONTROLLER://127.0.0.1:%d
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS;User:alice-of-office
        listener.name.clients.sasl.enabled.mechanisms=GSSAPI
        sasl.kerberos.service.name=kafka
        sasl.kerberos.principal.to.local.rules=RULE:[2:$1-of-$2](.*-of-office),DEFAULT
        """
            .formatted(NODE.port("INTERNAL"), CLIENTS, NODE.port("CONTROLLER")));
    Path jaas =
        Files.writeString(
            DIRECTORY.resolve("jaas.conf"),
            "KafkaServer { %s required; %s };"
                .formatted(
                    PlainLoginModule.class.getName(),
                    MODULE.formatted(
                        kdc.principal("kafka/localhost"), kdc.full("kafka/localhost"))));
    NODE.jvmOptions(
        "-Djava.security.krb5.conf=" + kdc.config() + " -Djava.security.auth.login.config=" + jaas);
    NODE.start().awaitReady();
  }

  @AfterAll
  static void stop() {
    NODE.stop();
    kdc.close();
  }

  /// Kafka's own client, in a JVM that knows the realm.
  private static Program.Ended topics(Path keys, String user) throws IOException {
    Path client = Files.createTempFile(DIRECTORY, "client", ".properties");
    Files.writeString(
        client,
        """
        security.protocol=SASL_PLAINTEXT
        sasl.mechanism=GSSAPI
        sasl.kerberos.service.name=kafka
        sasl.jaas.config=%s
        """
            .formatted(MODULE.formatted(keys, kdc.full(user))));
    return Program.ofJava(
            List.of("-Djava.security.krb5.conf=" + kdc.config()),
            Suite.classPath(),
            "org.apache.kafka.tools.TopicCommand",
            "--bootstrap-server",
            CLIENTS,
            "--command-config",
            client.toString(),
            "--create",
            "--topic",
            "letters-of-" + user.replace('/', '-'))
        .run();
  }

  private static Program.Ended kcat(Path keys, String user) {
    return Program.ofSystem(
            "kcat",
            "kcat",
            "-b",
            CLIENTS,
            "-X",
            "security.protocol=sasl_plaintext",
            "-X",
            "sasl.mechanism=GSSAPI",
            "-X",
            "sasl.kerberos.service.name=kafka",
            "-X",
            "sasl.kerberos.keytab=" + keys,
            "-X",
            "sasl.kerberos.principal=" + kdc.full(user),
            "-L",
            "-m",
            "10")
        .with("KRB5_CONFIG", kdc.config().toString())
        .with("KRB5CCNAME", DIRECTORY.resolve("tickets").toString())
        .run();
  }

  @Test
  void clientsHaveTheNamesThatTheRulesMakeOfTheirPrincipals() throws IOException {
    topics(alice, "alice/office").expectSuccess();
    Program.Ended bob = topics(kdc.principal("bob"), "bob");

    assertThat(bob.out() + bob.err()).contains("Authorization failed");
    assertThat(kcat(alice, "alice/office").expectSuccess().out())
        .contains("letters-of-alice-office");
  }
}
