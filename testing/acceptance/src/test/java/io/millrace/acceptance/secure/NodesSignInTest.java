package io.millrace.acceptance.secure;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.ConsoleSession;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.KerberosKdc;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.OpenIdServer;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Brokers and controllers sign in to each other by Kerberos tickets or by an OpenID server's
/// tokens.
///
/// There are two nodes, so the quorum and `acks=all` need every link. Only the nodes' own user may
/// replicate. The console reads records as that user.
@OnlyMillrace
class NodesSignInTest {

  private static final int NODES = 2;
  private static final List<String> LISTENERS = List.of("CLIENTS", "NODES", "VOTES", "CONSOLE");

  /// Longer than a session lasts, and than a token.
  private static final Duration WRITING = Duration.ofSeconds(12);

  private final Path directory = Suite.scratchDirectory("nodes-sign-in");
  private final List<Integer> ports = FreePorts.choose(NODES * LISTENERS.size());
  private final String cluster = Uuid.randomUuid().toString();
  private final String voters =
      "1@%s:%s,2@%s:%s"
          .formatted(
              address("VOTES", 1), Uuid.randomUuid(), address("VOTES", 2), Uuid.randomUuid());
  private final List<Program.Running> nodes = new ArrayList<>();

  private String address(String listener, int id) {
    return "localhost:" + ports.get(LISTENERS.size() * (id - 1) + LISTENERS.indexOf(listener));
  }

  private Program node(int id, String mechanism, String jaas, String more) throws IOException {
    Path properties = directory.resolve("node" + id + ".properties");
    Files.writeString(
        properties,
        """
        process.roles=broker,controller
        node.id=%d
        log.dirs=%s
        listeners=CLIENTS://%s,NODES://%s,VOTES://%s
        listener.security.protocol.map=CLIENTS:PLAINTEXT,NODES:SASL_PLAINTEXT,VOTES:SASL_PLAINTEXT
        inter.broker.listener.name=NODES
        controller.listener.names=VOTES
        controller.quorum.bootstrap.servers=%s,%s
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS;User:kafka
        connections.max.reauth.ms=5000
        sasl.enabled.mechanisms=%8$s
        sasl.mechanism.inter.broker.protocol=%8$s
        sasl.mechanism.controller.protocol=%8$s
        listener.name.nodes.%9$s.sasl.jaas.config=%10$s
        listener.name.votes.%9$s.sasl.jaas.config=%10$s
        console.listener=%11$s
        %12$s
        """
            .formatted(
                id,
                directory.resolve("data" + id),
                address("CLIENTS", id),
                address("NODES", id),
                address("VOTES", id),
                address("VOTES", 1),
                address("VOTES", 2),
                mechanism,
                mechanism.toLowerCase(Locale.ROOT),
                jaas,
                address("CONSOLE", id).replace("localhost", "127.0.0.1"),
                more));
    return Millrace.command(
        "start",
        "-c",
        properties.toString(),
        "--cluster-id",
        cluster,
        "--initial-controllers",
        voters,
        "--add-scram",
        "SCRAM-SHA-256=[name=kafka,password=pencil]");
  }

  @AfterEach
  void stop() {
    nodes.forEach(Program.Running::close);
  }

  private Program withTicket(int id, KerberosKdc kdc, Path keys) throws IOException {
    String jaas =
        "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true"
            + " keyTab=\"%s\" principal=\"%s\";".formatted(keys, kdc.full("kafka/localhost"));
    return node(id, "GSSAPI", jaas, "")
        .with("MILLRACE_OPTS", "-Djava.security.krb5.conf=" + kdc.config());
  }

  @Test
  void byKerberos() throws IOException, InterruptedException {
    try (KerberosKdc kdc = new KerberosKdc()) {
      Path keys = kdc.principal("kafka/localhost");
      Program.Ended refused = withTicket(1, kdc, kdc.principal("stranger")).run();
      assertThat(refused.err())
          .contains("could not authenticate to other nodes", "cannot obtain a Kerberos ticket");

      for (int id = 1; id <= NODES; id++) {
        nodes.add(withTicket(id, kdc, keys).start());
      }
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
      for (int id = 1; id <= NODES; id++) {
        nodes.add(node(id, "OAUTHBEARER", jaas, more).start());
      }
      replicateWhileSessionsEnd();
      assertThat(newestInConsole()).contains("hello");
      assertThat(nodes)
          .allSatisfy(node -> assertThat(said(node)).doesNotContain("hush-hush", "eyJ"));
    }
  }

  private void replicateWhileSessionsEnd() {
    nodes.forEach(node ->
        Await.until("a node is ready", () -> said(node), text -> text.contains("ready on")));
    try (Clients clients = new Clients(address("CLIENTS", 1));
        Producer<String, String> producer = clients.producer("acks", "all")) {
      Await.untilTrue(
          "both brokers are known",
          () -> clients.admin().describeCluster().nodes().get().size() == NODES);
      NewTopic topic =
          new NewTopic("letters", NODES, (short) NODES).configs(Map.of("min.insync.replicas", "2"));
      Clients.get(clients.admin().createTopics(List.of(topic)).all());
      int sent = 0;
      for (long end = System.nanoTime() + WRITING.toNanos(); System.nanoTime() < end; sent++) {
        Clients.get(producer.send(new ProducerRecord<>("letters", sent % NODES, "", "hello")));
      }
      assertThat(clients.readAll("letters")).hasSize(sent);
    }
    assertThat(nodes)
        .allSatisfy(node ->
            assertThat(said(node))
                .doesNotContain("rejected this node's authentication", "no effect"));
  }

  private String newestInConsole() throws IOException, InterruptedException {
    var console = new ConsoleSession(address("CONSOLE", 1).replace("localhost", "127.0.0.1"));
    console.signIn("kafka", "pencil");
    return console.get("messages?topic=letters").body();
  }

  private static String said(Program.Running node) {
    return node.out() + node.err();
  }
}
