package io.millrace.cli.cert;

import static io.millrace.cli.cert.TlsNodes.await;
import static io.millrace.cli.cert.TlsNodes.responds;
import static io.millrace.cli.cert.TlsNodes.serial;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandRun;
import io.millrace.security.certificate.Certificates;
import io.millrace.toolkit.cert.Pem;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Withdraws credentials in a cluster of a dedicated controller and two brokers.
class RevocationTest {
  private static TlsNodes cluster;
  private static Path admin;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster = new TlsNodes(directory);
    admin = cluster.issue("admin", "admin", 100);
    for (int id = 1; id <= 3; id++) {
      cluster.issueNode(id, "127.0.0.1", id == 1 ? 29 : 31);
      cluster.configure(id, id == 1 ? "controller" : "broker");
      cluster.start(id);
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static CommandRun succeed(String command) {
    CommandRun run = cluster.run(admin, command);
    assertThat(run.status()).as(run.out() + run.err()).isZero();
    return run;
  }

  @Test
  void aRevokedKeyLosesItsConnectionsAndSessionsOnAllNodesAndItsSuccessorContinues()
      throws Exception {
    Path file = cluster.issue("billing", "billing", 100);
    String serial = serial(file);
    SSLContext leaked = cluster.context(file);
    Path copy = Files.copy(file, cluster.certs.resolveSibling("leaked.pem"));
    String dir = " --dir " + cluster.certs;
    assertThat(CommandRun.of(("cert create billing --replace" + dir).split(" ")).err())
        .contains("stays valid", "millrace cert revoke " + serial);
    SSLContext successor = cluster.context(file);
    try (Socket controller = cluster.connect(leaked, 1, "CONTROLLER");
        Socket broker = cluster.connect(leaked, 2, "SSL");
        Socket other = cluster.connect(successor, 2, "SSL")) {
      assertThat(succeed("cert revoke " + serial + dir).out()).contains("would be revoked");
      assertThat(responds(controller) && responds(broker) && responds(other)).isTrue();

      succeed("cert revoke " + serial + dir + " --execute");

      assertThat(responds(controller) || responds(broker)).isFalse();
      assertThat(responds(other)).isTrue();
    }
    assertThat(cluster.accepts(leaked, 2, "SSL")).as("a resumed session").isFalse();
    assertThat(cluster.accepts(leaked, 1, "CONTROLLER")).isFalse();
    assertThat(cluster.accepts(leaked, 3, "SSL")).isFalse();
    assertThat(cluster.run(copy, "topic list").err()).contains(serial + ") is revoked");
    assertThat(succeed("cert list" + dir).out())
        .containsPattern(serial + "  CN=billing  ends .*  revoked")
        .containsPattern(serial(file) + "  CN=billing  ends .*  valid");
    await(() -> cluster.audit(2).contains(serial + ") is revoked"));
    assertThat(cluster.audit(2).lines())
        .anyMatch(it -> it.contains("sign-in") && it.contains("\"certificate\":\"" + serial))
        .anyMatch(it -> it.contains("sign-in") && it.contains("\"certificate\":\"" + serial(file)))
        .anyMatch(it ->
            it.contains("revoke certificate") && it.contains("\"certificate\":\"" + serial(admin)));
    assertThat(
            succeed(
                    "backup create --accept loses-access --file "
                        + cluster.certs.resolveSibling("backup"))
                .out())
        .contains("revocations");
    assertThat(cluster.certs.resolveSibling("backup")).content().contains(serial);
  }

  @Test
  void theTokensOfARevokedKeyExpireWithTheirConnections() throws Exception {
    Path file = cluster.issue("batch", "batch", 100);
    Map<String, Object> settings = new HashMap<>(cluster.client(file));
    settings.put("bootstrap.servers", "127.0.0.1:" + cluster.port(2, "SSL"));
    DelegationToken token;
    try (Admin client = Admin.create(settings)) {
      token = client.createDelegationToken().delegationToken().get();
    }
    String id = token.tokenInfo().tokenId();
    SSLContext tls = cluster.context(admin);
    await(() -> cluster.node(3).view().image().delegationTokens().tokens().containsKey(id));
    try (Socket open = cluster.logIn(tls, 3, id, token.hmacAsBase64String(), true)) {
      assertThat(responds(open)).isTrue();

      assertThat(succeed("cert revoke " + file + " --execute").out()).contains(id + " expired");

      await(() -> !responds(open));
    }
    assertThat(cluster.logIn(tls, 3, id, token.hmacAsBase64String(), true).isClosed()).isTrue();
  }

  @Test
  void theCertificatesOfNodesAndOfTheCallerNeedConsent() throws Exception {
    for (int id = 1; id <= 3; id++) {
      CommandRun refused = cluster.run(admin, "cert revoke " + cluster.nodeFile(id) + " --execute");
      assertThat(refused.status()).isEqualTo(1);
      assertThat(refused.err()).contains("nodes [" + id + "] use it", "--accept loses-access");
    }
    assertThat(cluster.run(admin, "cert revoke " + cluster.authority.certificate()).err())
        .contains("is a root CA");
    Path own = cluster.issue("admin", "second-admin", 100);
    String revoke = "cert revoke " + own + " --execute";
    assertThat(cluster.run(own, revoke).err()).contains("your own certificate");
    assertThat(cluster.accepts(cluster.context(own), 2, "SSL")).isTrue();

    CommandRun accepted = cluster.run(own, revoke + " --accept loses-access");

    assertThat(accepted.status()).as(accepted.err()).isZero();
    assertThat(cluster.accepts(cluster.context(own), 2, "SSL")).isFalse();
  }

  @Test
  void aMisspelledIssuerIsNotReportedAsRevoked() {
    CommandRun refused = cluster.run(admin, "cert revoke 0a1b --issuer CN=Test --execute");

    assertThat(refused.status()).isEqualTo(1);
    assertThat(refused.err()).contains("In use: CN=Test CA", "--accept unknown");
    succeed("cert revoke 0a1b --issuer CN=Test --execute --accept unknown");
    succeed("cert revoke 0a1b --issuer cn=test\\20ca --execute");
  }

  @Test
  void aUserWithoutAlterOnTheClusterRevokesNothing() {
    Path guest = cluster.issue("guest", "guest", 100);

    assertThat(cluster.run(guest, "cert revoke " + admin + " --execute").err())
        .contains("requires ALTER");
    assertThat(cluster.run(admin, "cert revoke xyz").err()).contains("neither a file nor a serial");
    assertThat(cluster.run(admin, "cert revoke 0a:1b --issuer ca").err())
        .contains("not a distinguished name");
  }

  @Test
  void aRemovalClosesTheUsersConnectionsAndANewPasswordDoesNot() throws Exception {
    SSLContext tls = cluster.context(admin);
    addUsers("alice", "bob");
    try (Socket alice = cluster.logIn(tls, 2, "alice", "secret", false);
        Socket bob = cluster.logIn(tls, 2, "bob", "secret", false)) {
      assertThat(succeed("user password bob").err())
          .contains("millrace user remove bob --disconnect --execute");
      assertThat(responds(alice)).isTrue();

      succeed("user remove alice --execute");

      await(() -> !responds(alice));
      assertThat(responds(bob)).isTrue();
      succeed("user remove alice --disconnect --execute");
    }
  }

  @Test
  void aRemovalByAnotherToolAlsoEndsTheUsersTokens() throws Exception {
    SSLContext tls = cluster.context(admin);
    addUsers("carol");
    Map<String, Object> settings = new HashMap<>(cluster.client(admin));
    settings.put("bootstrap.servers", "127.0.0.1:" + cluster.port(3, "SSL"));
    try (Admin tool = Admin.create(settings)) {
      var owner = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "carol");
      var options = new CreateDelegationTokenOptions().owner(owner);
      DelegationToken token = tool.createDelegationToken(options).delegationToken().get();
      String id = token.tokenInfo().tokenId();
      await(() -> cluster.node(2).view().image().delegationTokens().tokens().containsKey(id));
      try (Socket carol = cluster.logIn(tls, 2, "carol", "secret", false);
          Socket job = cluster.logIn(tls, 2, id, token.hmacAsBase64String(), true)) {
        assertThat(responds(carol) && responds(job)).isTrue();

        var deletion = new UserScramCredentialDeletion("carol", ScramMechanism.SCRAM_SHA_512);
        tool.alterUserScramCredentials(List.of(deletion)).all().get();

        await(() -> !responds(carol) && !responds(job));
      }
      assertThat(cluster.logIn(tls, 2, id, token.hmacAsBase64String(), true).isClosed()).isTrue();
    }
  }

  @Test
  void aUserThatRemovesItselfGetsTheResponse() throws Exception {
    addUsers("dave");
    succeed("acl allow dave alter cluster");
    await(() -> cluster.node(2).view().image().acls().acls().toString().contains("dave"));
    try (Socket dave = cluster.logIn(cluster.context(admin), 2, "dave", "secret", false)) {
      var deletion =
          new ScramCredentialDeletion()
              .setName("dave")
              .setMechanism(ScramMechanism.SCRAM_SHA_512.type());
      var request = new AlterUserScramCredentialsRequestData().setDeletions(List.of(deletion));

      var response =
          TlsNodes.send(dave, new AlterUserScramCredentialsRequest.Builder(request).build());

      assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE);
      await(() -> !responds(dave));
    }
  }

  private static void addUsers(String... names) throws Exception {
    for (String name : names) {
      succeed("user add " + name);
      await(() -> cluster.node(2).view().image().scram().mechanisms().toString().contains(name));
    }
  }

  @Test
  void expiryIsAnnouncedThirtyDaysAheadAndNamedAfterwards() throws Exception {
    Path soon = cluster.issue("soon", "soon", 1);
    try (Socket connected = cluster.connect(cluster.context(soon), 2, "SSL")) {
      assertThat(responds(connected)).isTrue();

      assertThat(succeed("health --strict").out())
          .containsPattern("on node 1, .*" + serial(cluster.nodeFile(1)) + "\\) expires at")
          .containsPattern("on node 2, .*CN=soon .* expires at .*, and is connected")
          .doesNotContain(serial(cluster.nodeFile(2)), "Test CA", "skipped");
      assertThat(responds(connected)).isTrue();
    }
    Path expired = cluster.issue("late", "late", 0);
    await(() -> Certificates.expiry(Pem.certificates(expired).getFirst()).isPresent());

    assertThat(cluster.run(expired, "topic list").err())
        .contains("CN=late", "expired at 20", "renew it")
        .doesNotContain("give credentials");
    await(() -> (cluster.audit(3)).contains(serial(expired) + ") expired at"));
  }

  @Test
  void whatCannotAffectSuperUsersSaysSo() {
    assertThat(succeed("acl deny CN=admin all topic salaries").err()).contains("is a super user");
    assertThat(succeed("acl deny CN=other all topic salaries").err()).doesNotContain("super user");
    for (String setting :
        List.of("super.users=User:CN=x", "audit.log.file=x", "ssl.crl.location=x")) {
      CommandRun refused = cluster.run(admin, "config set broker default " + setting);
      assertThat(refused.status()).isEqualTo(1);
      assertThat(refused.err()).contains("cannot change at run time");
    }
  }
}
