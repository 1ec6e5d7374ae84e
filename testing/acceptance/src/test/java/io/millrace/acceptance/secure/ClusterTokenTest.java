package io.millrace.acceptance.secure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ExpireDelegationTokenOptions;
import org.apache.kafka.clients.admin.RenewDelegationTokenOptions;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A delegation token that one of three nodes has made is good at all of them, and so is what
/// becomes of it, also when the node is gone that led the controllers.
@OnlyMillrace
class ClusterTokenTest {

  private static final int NODES = 3;
  private static final String PLAIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required";

  private final Path directory = Suite.scratchDirectory("cluster-tokens");
  private final List<Integer> ports = FreePorts.choose(3 * NODES);
  private final List<Program.Running> nodes = new ArrayList<>();

  private String address(String listener, int id) {
    return "127.0.0.1:"
        + ports.get(3 * (id - 1) + List.of("OPEN", "USERS", "VOTES").indexOf(listener));
  }

  private String addresses(String listener) {
    return String.join(
        ",", List.of(address(listener, 1), address(listener, 2), address(listener, 3)));
  }

  @BeforeEach
  void start() throws IOException {
    String cluster = Uuid.randomUuid().toString();
    List<String> voters = new ArrayList<>();
    for (int id = 1; id <= NODES; id++) {
      voters.add(id + "@" + address("VOTES", id) + ":" + Uuid.randomUuid());
    }
    for (int id = 1; id <= NODES; id++) {
      Files.writeString(
          properties(id),
          """
          process.roles=broker,controller
          node.id=%d
          log.dirs=%s
          listeners=OPEN://%s,USERS://%s,VOTES://%s
          listener.security.protocol.map=OPEN:PLAINTEXT,USERS:SASL_PLAINTEXT,VOTES:PLAINTEXT
          inter.broker.listener.name=OPEN
          controller.listener.names=VOTES
          controller.quorum.bootstrap.servers=%s
          delegation.token.secret.key=known-to-all-nodes
          listener.name.users.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256
          listener.name.users.plain.sasl.jaas.config=%s user_alice="of-alice";
          """
              .formatted(
                  id,
                  directory.resolve("data" + id),
                  address("OPEN", id),
                  address("USERS", id),
                  address("VOTES", id),
                  addresses("VOTES"),
                  PLAIN));
      nodes.add(
          run(id, "--cluster-id", cluster, "--initial-controllers", String.join(",", voters)));
    }
    nodes.forEach(ClusterTokenTest::awaitReady);
  }

  private Path properties(int id) {
    return directory.resolve("node" + id + ".properties");
  }

  private Program.Running run(int id, String... options) {
    List<String> words = new ArrayList<>(List.of("start", "-c", properties(id).toString()));
    words.addAll(List.of(options));
    return Millrace.command(words.toArray(String[]::new)).start();
  }

  private static void awaitReady(Program.Running node) {
    Await.untilTrue("a node is ready", () -> (node.out() + node.err()).contains("ready on"));
  }

  @AfterEach
  void stop() {
    nodes.forEach(Program.Running::terminate);
    nodes.forEach(node -> node.awaitEnd(Duration.ofSeconds(60)));
  }

  private Admin signedIn(int at, String mechanism, String module) {
    return Admin.create(
        Map.of(
            "bootstrap.servers",
            address("USERS", at),
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            mechanism,
            "sasl.jaas.config",
            module));
  }

  private Admin alice(int at) {
    return signedIn(at, "PLAIN", PLAIN + " username=alice password=of-alice;");
  }

  /// Signs in at this node by the token.
  private void use(DelegationToken token, int at) throws Exception {
    String module =
        "org.apache.kafka.common.security.scram.ScramLoginModule required"
            + " username=\"%s\" password=\"%s\" tokenauth=\"true\";"
                .formatted(token.tokenInfo().tokenId(), token.hmacAsBase64String());
    try (Admin job = signedIn(at, "SCRAM-SHA-256", module)) {
      job.describeCluster().nodes().get();
    }
  }

  private int controller() {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", addresses("OPEN")))) {
      return Clients.get(admin.describeMetadataQuorum().quorumInfo()).leaderId();
    }
  }

  @Test
  void aTokenIsTheSameAtAllNodesAndOutlivesTheController() throws Exception {
    DelegationToken token;
    try (Admin alice = alice(1)) {
      token = Clients.get(alice.createDelegationToken().delegationToken());
    }
    for (int id = 1; id <= NODES; id++) {
      int at = id;
      Await.untilAsserted("node " + at + " knows the token", () -> use(token, at));
    }

    int killed = controller();
    nodes.get(killed - 1).handle().destroyForcibly();
    int next = killed % NODES + 1;
    int other = next % NODES + 1;
    Await.untilTrue("another node leads the controllers", () -> controller() != killed);

    long end;
    try (Admin alice = alice(next)) {
      RenewDelegationTokenOptions anHour =
          new RenewDelegationTokenOptions().renewTimePeriodMs(3_600_000);
      end = Clients.get(alice.renewDelegationToken(token.hmac(), anHour).expiryTimestamp());
    }
    assertThat(end).isLessThan(token.tokenInfo().expiryTimestamp());
    use(token, other);

    try (Admin alice = alice(other)) {
      Clients.get(
          alice
              .expireDelegationToken(
                  token.hmac(), new ExpireDelegationTokenOptions().expiryTimePeriodMs(-1))
              .expiryTimestamp());
    }
    nodes.set(killed - 1, run(killed));
    awaitReady(nodes.get(killed - 1));
    for (int id = 1; id <= NODES; id++) {
      int at = id;
      Await.untilAsserted(
          "node " + at + " knows that the token has ended",
          () ->
              assertThatThrownBy(() -> use(token, at))
                  .hasCauseInstanceOf(SaslAuthenticationException.class));
    }
  }
}
