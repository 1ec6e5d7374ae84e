package io.millrace.acceptance.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.OpenIdServer;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// A broker and a separate controller with [TenantPlugins] on `CLASSPATH`, and Strimzi's OAuth and
/// quota plug-ins in the plug-in directory.
@OnlyMillrace
class PluginsTest {

  private static final Path DIRECTORY = Suite.scratchDirectory("plugins");
  private static final List<Integer> PORTS = FreePorts.choose(4);
  private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
  private static final String COMMON =
      """
      controller.quorum.voters=1@%s
      controller.listener.names=CONTROLLER
      inter.broker.listener.name=NODES
      listener.security.protocol.map=CONTROLLER:PLAINTEXT,NODES:PLAINTEXT,TENANT:SASL_PLAINTEXT,OAUTH:SASL_PLAINTEXT
      authorizer.class.name=%2$s$SingletonAuthorizer
      principal.builder.class=%2$s$Principals
      tenant.name=acme
      """
          .formatted(address(0), TenantPlugins.class.getName());
  private static final String CONTROLLER =
      """
      node.id=1
      process.roles=controller
      listeners=CONTROLLER://%s
      super.users=User:node@acme;User:forwarded-alice@acme
      create.topic.policy.class.name=%2$s$Policy
      alter.config.policy.class.name=%2$s$Policy
      tenant.forbidden=retention.ms
      """
          .formatted(address(0), TenantPlugins.class.getName());
  private static final String BROKER =
      """
      node.id=2
      process.roles=broker
      listeners=NODES://%s,TENANT://%s,OAUTH://%s
      super.users=User:node@acme;User:alice@acme;User:service
      listener.name.tenant.sasl.enabled.mechanisms=PLAIN
      listener.name.tenant.plain.sasl.server.callback.handler.class=%s$Passwords
      tenant.password=secret
      listener.name.oauth.sasl.enabled.mechanisms=OAUTHBEARER
      listener.name.oauth.principal.builder.class=io.strimzi.kafka.oauth.server.OAuthKafkaPrincipalBuilder
      listener.name.oauth.oauthbearer.sasl.server.callback.handler.class=io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler
      client.quota.callback.class=io.strimzi.kafka.quotas.StaticQuotaCallback
      client.quota.callback.static.produce=10000
      client.quota.callback.static.excluded.principal.name.list=User:service
      client.quota.callback.static.kafka.admin.bootstrap.servers=%1$s
      """
          .formatted(address(1), address(2), address(3), TenantPlugins.class.getName());

  private static final List<Program.Running> NODES = new ArrayList<>();
  private static OpenIdServer provider;
  private static Clients alice;

  @BeforeAll
  static void start() throws IOException {
    provider = new OpenIdServer("{}");
    System.setProperty(ALLOWED_URLS, provider.tokens("ours") + "," + provider.tokens("theirs"));
    Files.writeString(
        DIRECTORY.resolve("jaas.conf"),
        """
        \uFEFFoauth.KafkaServer {
          org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required
            oauth.jwks.endpoint.uri="%s"
            oauth.valid.issuer.uri="%s"
            oauth.check.access.token.type="false";
        };
        """
            .formatted(provider.keys("ours"), provider.issuer("ours")));
    for (String settings : List.of(CONTROLLER, BROKER)) {
      NODES.add(node(settings, "--cluster-id=MkU3OEVBNTcwNTJENDM2Qg").start());
    }
    for (Program.Running node : NODES) {
      Await.until(
          "the node is ready", () -> node.out() + node.err(), log -> log.contains("ready on"));
    }
    alice = tenant("alice", "secret");
  }

  @AfterAll
  static void stop() {
    System.clearProperty(ALLOWED_URLS);
    NODES.forEach(Program.Running::close);
    provider.close();
    alice.close();
  }

  @Test
  void aCallbackHandlerAndAPrincipalBuilderIdentifyClients() {
    try (var guesser = tenant("alice", "guess");
        var broken = tenant("broken", "secret");
        var bob = tenant("bob", "secret")) {
      assertThatThrownBy(() -> guesser.topic("a", 1))
          .isInstanceOf(SaslAuthenticationException.class);
      assertThatThrownBy(() -> broken.topic("a", 1))
          .isInstanceOf(SaslAuthenticationException.class);
      assertThatThrownBy(() -> bob.topic("a", 1)).isInstanceOf(TopicAuthorizationException.class);
    }
    assertThat(alice.readAll(alice.topic("a", 1))).isEmpty();
  }

  @Test
  void policiesRejectTopicsAndChanges() {
    assertThatThrownBy(() -> alice.topic("a", 1, Map.of("retention.ms", "1")))
        .hasMessage("retention.ms is forbidden");

    var topic = new ConfigResource(ConfigResource.Type.TOPIC, alice.topic("a", 1));
    var change = new AlterConfigOp(new ConfigEntry("retention.ms", "1"), AlterConfigOp.OpType.SET);
    assertThatThrownBy(() -> alice.alter(topic, change)).hasMessage("retention.ms is forbidden");
  }

  @Test
  void strimziValidatesTokens() {
    String topic = alice.topic("a", 1);
    try (var ours = service("ours");
        var theirs = service("theirs")) {
      assertThat(Clients.get(ours.admin().listTopics().names())).contains(topic);
      assertThatThrownBy(() -> Clients.get(theirs.admin().listTopics().names()))
          .isInstanceOf(SaslAuthenticationException.class);
    }
  }

  @Test
  void strimziThrottlesProducersThatAreNotExcluded() {
    String topic = alice.topic("a", 1);
    assertThat(throttleMs(service("ours"), topic)).isZero();
    assertThat(throttleMs(alice, topic)).isPositive();
  }

  @Test
  void checkConfiguresEachPlugin() throws IOException {
    assertThat(node(BROKER, "--check").run().expectSuccess().out())
        .contains("only plug-ins can use them");

    Program.Ended failed = node(CONTROLLER.replace("tenant.forbidden", "#"), "--check").run();
    assertThat(failed.exitCode()).isOne();
    assertThat(failed.err())
        .contains("policy.class.name", "tenant.forbidden is required")
        .doesNotContain("\tat ");
  }

  private static double throttleMs(Clients clients, String topic) {
    try (var producer = clients.producer()) {
      Clients.get(producer.send(new ProducerRecord<>(topic, "x".repeat(150_000))));
      return producer.metrics().values().stream()
          .filter(it -> it.metricName().name().equals("produce-throttle-time-max"))
          .mapToDouble(it -> (Double) it.metricValue())
          .sum();
    }
  }

  private static Program node(String settings, String option) throws IOException {
    return new NodeProcess(Files.createTempDirectory(DIRECTORY, "node"))
        .with(COMMON + settings)
        .command(option)
        .with("CLASSPATH", Suite.target().resolve("test-classes").toString())
        .with("MILLRACE_PLUGIN_DIR", Suite.target().resolve("clients/strimzi").toString())
        .with(
            "MILLRACE_OPTS",
            "-XX:TieredStopAtLevel=1 -Djava.security.auth.login.config="
                + DIRECTORY.resolve("jaas.conf"));
  }

  private static Clients tenant(String user, String password) {
    String login =
        "%s required username=%s password=%s;"
            .formatted(PlainLoginModule.class.getName(), user, password);
    return new Clients(
        address(2),
        Map.of(
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "PLAIN",
            "sasl.jaas.config",
            login));
  }

  private static Clients service(String issuer) {
    return new Clients(
        address(3),
        Map.of(
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "OAUTHBEARER",
            "sasl.oauthbearer.token.endpoint.url",
            provider.tokens(issuer),
            "sasl.login.callback.handler.class",
            OAuthBearerLoginCallbackHandler.class,
            "sasl.jaas.config",
            OAuthBearerLoginModule.class.getName()
                + " required clientId=service clientSecret=x scope=kafka;"));
  }

  private static String address(int index) {
    return "127.0.0.1:" + PORTS.get(index);
  }
}
