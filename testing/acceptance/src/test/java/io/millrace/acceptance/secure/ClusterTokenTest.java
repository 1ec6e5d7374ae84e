package io.millrace.acceptance.secure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.TestCluster;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ExpireDelegationTokenOptions;
import org.apache.kafka.clients.admin.RenewDelegationTokenOptions;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A delegation token that one of three nodes has made is good at all of them, and so is what
/// becomes of it, also when the node is gone that led the controllers.
@OnlyMillrace
class ClusterTokenTest {

  private static final int NODES = 3;
  private static final String PLAIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required";

  @AutoClose
  private final TestCluster cluster =
      TestCluster.combined(NODES, "OPEN:PLAINTEXT", "USERS:SASL_PLAINTEXT", "VOTES:PLAINTEXT");

  @BeforeEach
  void start() {
    cluster.with(
        """
        inter.broker.listener.name=OPEN
        delegation.token.secret.key=known-to-all-nodes
        listener.name.users.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256
        listener.name.users.plain.sasl.jaas.config=%s user_alice="of-alice";
        """
            .formatted(PLAIN));
    cluster.dynamicQuorum("VOTES").start().awaitReady();
  }

  @AfterEach
  void stop() {
    cluster.nodes().forEach(node -> node.running().terminate());
    cluster.nodes().forEach(node -> node.running().awaitEnd(Await.PATIENCE));
  }

  private Admin signedIn(int at, String mechanism, String module) {
    return Admin.create(
        Map.of(
            "bootstrap.servers",
            cluster.node(at).address("USERS"),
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
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap("OPEN")))) {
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
    cluster.node(killed).kill();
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
    cluster.node(killed).start().awaitReady();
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
