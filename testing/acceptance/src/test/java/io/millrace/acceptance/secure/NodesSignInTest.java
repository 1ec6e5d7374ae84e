package io.millrace.acceptance.secure;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.ConsoleSession;
import io.millrace.acceptance.harness.KerberosKdc;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.OpenIdServer;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Brokers and controllers sign in to each other by Kerberos tickets or by an OpenID server's
/// tokens.
///
/// There are two nodes, so the quorum and `acks=all` need every link. Only the nodes' own user may
/// replicate. The console reads records as that user.
@OnlyMillrace
class NodesSignInTest {

  private static final int NODES = 2;

  /// Longer than a session lasts, and than a token.
  private static final Duration WRITING = Duration.ofSeconds(12);

  @AutoClose private final TestCluster cluster = new TestCluster();

  @BeforeEach
  void addNodes() {
    for (int id = 1; id <= NODES; id++) {
      NodeProcess node = cluster.add(id).host("localhost");
      node.listeners("CLIENTS:PLAINTEXT", "NODES:SASL_PLAINTEXT", "VOTES:SASL_PLAINTEXT")
          .with("console.listener", "127.0.0.1:" + node.port("CONSOLE"))
          .formatWith("--add-scram", "SCRAM-SHA-256=[name=kafka,password=pencil]");
    }
    cluster.dynamicQuorum("VOTES");
  }

  private TestCluster withSasl(String mechanism, String jaas) {
    return cluster.with(
        """
        inter.broker.listener.name=NODES
        controller.listener.names=VOTES
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS;User:kafka
        connections.max.reauth.ms=5000
        sasl.enabled.mechanisms=%1$s
        sasl.mechanism.inter.broker.protocol=%1$s
        sasl.mechanism.controller.protocol=%1$s
        listener.name.nodes.%2$s.sasl.jaas.config=%3$s
        listener.name.votes.%2$s.sasl.jaas.config=%3$s
        """
            .formatted(mechanism, mechanism.toLowerCase(Locale.ROOT), jaas));
  }

  private TestCluster withTicket(KerberosKdc kdc, Path keys) {
    String jaas =
        "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true"
            + " keyTab=\"%s\" principal=\"%s\";".formatted(keys, kdc.full("kafka/localhost"));
    cluster.nodes().forEach(it -> it.jvmOptions("-Djava.security.krb5.conf=" + kdc.config()));
    return withSasl("GSSAPI", jaas);
  }

  @Test
  void byKerberos() throws IOException, InterruptedException {
    try (KerberosKdc kdc = new KerberosKdc()) {
      Path keys = kdc.principal("kafka/localhost");
      Program.Ended refused = withTicket(kdc, kdc.principal("stranger")).node(1).command().run();
      assertThat(refused.err())
          .contains("could not authenticate to other nodes", "cannot obtain a Kerberos ticket");

      withTicket(kdc, keys).start();
      replicateWhileSessionsEnd();
      assertThat(newestInConsole()).contains("hello");
    }
  }

  @Test
  void byTokens() throws IOException, InterruptedException {
    String config =
        """
        {"interactiveLogin": false, "tokenCallbacks": [{"issuerId": "ours", "tokenExpiry": 10,
          "requestMappings": [{"requestParam": "client_id", "match": "node",
            "claims": {"sub": "kafka", "aud": ["cluster"]}}]}]}
        """;
    try (OpenIdServer provider = new OpenIdServer(config)) {
      String jaas = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;";
      String more =
          """
          sasl.oauthbearer.token.endpoint.url=%s
          sasl.oauthbearer.jwks.endpoint.url=%s
          sasl.oauthbearer.expected.issuer=%s
          sasl.oauthbearer.expected.audience=cluster
          sasl.oauthbearer.client.credentials.client.id=node
          sasl.oauthbearer.client.credentials.client.secret=hush-hush
          sasl.oauthbearer.scope=kafka
          sasl.login.refresh.window.factor=0.5
          """
              .formatted(provider.tokens("ours"), provider.keys("ours"), provider.issuer("ours"));
      withSasl("OAUTHBEARER", jaas).with(more).start();
      replicateWhileSessionsEnd();
      assertThat(newestInConsole()).contains("hello");
      assertThat(cluster.nodes())
          .allSatisfy(node -> assertThat(node.output()).doesNotContain("hush-hush", "eyJ"));
    }
  }

  private void replicateWhileSessionsEnd() {
    cluster.awaitReady();
    try (Clients clients = new Clients(cluster.node(1).address("CLIENTS"));
        Producer<String, String> producer = clients.producer("acks", "all")) {
      Await.untilTrue(
          "both brokers are known",
          () -> clients.admin().describeCluster().nodes().get().size() == NODES);
      NewTopic topic =
          new NewTopic("letters", NODES, (short) NODES).configs(Map.of("min.insync.replicas", "2"));
      clients.create(topic);
      int sent = 0;
      for (long end = System.nanoTime() + WRITING.toNanos(); System.nanoTime() < end; sent++) {
        Clients.get(producer.send(new ProducerRecord<>("letters", sent % NODES, "", "hello")));
      }
      assertThat(clients.readAll("letters")).hasSize(sent);
    }
    assertThat(cluster.nodes())
        .allSatisfy(node ->
            assertThat(node.output())
                .doesNotContain("rejected this node's authentication", "no effect"));
  }

  private String newestInConsole() throws IOException, InterruptedException {
    var console =
        new ConsoleSession(cluster.node(1).address("CONSOLE").replace("localhost", "127.0.0.1"));
    console.signIn("kafka", "pencil");
    return console.get("messages?topic=letters").body();
  }
}
