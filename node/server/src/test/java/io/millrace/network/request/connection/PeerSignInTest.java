package io.millrace.network.request.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.peer.PasswordCredentials;
import io.millrace.peer.PeerConnection;
import io.millrace.peer.PeerCredentials;
import io.millrace.peer.PeerFailure;
import io.millrace.peer.PeerObserver;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.Peers;
import io.millrace.peer.ResponseHandler;
import io.millrace.runtime.EventLoop;
import io.millrace.security.LoginQueue;
import io.millrace.security.SaslListener;
import io.millrace.security.SaslMechanisms;
import io.millrace.server.api.security.SaslHandlers;
import io.millrace.virtual.VirtualNode;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.security.CredentialProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes that sign in to each other, before they ask anything else.
class PeerSignInTest {

  private static final int PORT = 9095;
  private static final long SESSION_MS = 10_000;
  private static final ListenerName NODES = new ListenerName("NODES");

  private final WireStage stage = new WireStage(1, ApiTable.builder().build());
  private final VirtualNode node = stage.world.node("other");
  private final EventLoop loop = node.loops().getFirst();

  private final List<String> events = new ArrayList<>();

  /// Names that the answers tell the length of, as the listener knows the node.
  private final List<Integer> answers = new ArrayList<>();

  PeerSignInTest() throws GeneralSecurityException {
    CredentialProvider users =
        new CredentialProvider(
            ScramMechanism.mechanismNames(),
            new DelegationTokenCache(ScramMechanism.mechanismNames()));
    for (ScramMechanism mechanism : ScramMechanism.values()) {
      users
          .credentialCache
          .cache(mechanism.mechanismName(), ScramCredential.class)
          .put("node=1", new ScramFormatter(mechanism).generateCredential("pencil", 4_096));
    }
    SaslHandlers sasl = new SaslHandlers(stage.server.clock());
    ApiVersionCollection apis = new ApiVersionCollection();
    apis.add(
        new ApiVersion()
            .setApiKey(ApiKeys.HEARTBEAT.id)
            .setMinVersion((short) 0)
            .setMaxVersion((short) 4));
    stage.listen(
        NODES,
        PORT,
        ApiTable.builder()
            .serve(
                ApiKeys.API_VERSIONS,
                (_, _, out) ->
                    out.respond(new ApiVersionsResponseData().setApiKeys(apis.duplicate())))
            .serve(
                ApiKeys.HEARTBEAT,
                (request, _, out) ->
                    out.respond(
                        new HeartbeatResponseData()
                            .setThrottleTimeMs(request.principal().getName().length())))
            .serve(ApiKeys.SASL_HANDSHAKE, sasl.handshake())
            .serve(ApiKeys.SASL_AUTHENTICATE, sasl.authenticate())
            .build(),
        new SaslListener(
            new SaslMechanisms(
                NODES,
                Map.of(
                    "sasl.enabled.mechanisms",
                    List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"),
                    "plain.sasl.jaas.config",
                    new Password(
                        PlainLoginModule.class.getName() + " required \"user_node=1\"=\"pencil\";"),
                    "connections.max.reauth.ms",
                    SESSION_MS),
                users),
            new LoginQueue(Runnable::run),
            100,
            1_024));
  }

  private PeerConnection connect(String mechanism, String password) {
    PeerCredentials credentials = new PasswordCredentials(mechanism, "node=1", password);
    return new Peers(node, NODES.value(), null, credentials)
        .connection(
            "server",
            PORT,
            loop,
            "test",
            1_000,
            5,
            new PeerObserver() {
              @Override
              public void onConnected() {
                events.add("connected");
              }

              @Override
              public void onDisconnected(PeerFailure why) {
                events.add("disconnected: " + why);
              }
            });
  }

  private void ask(PeerConnection connection) {
    loop.execute(() ->
        connection.send(
            PeerRequest.of(new HeartbeatRequestData().setGroupId("g")),
            5_000,
            ResponseHandler.parsed(
                ApiKeys.HEARTBEAT,
                answer -> answers.add(((HeartbeatResponseData) answer).throttleTimeMs()),
                failure -> events.add("failed: " + failure))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
  void aNodeIsKnownByItsNameAndItsConnectionOutlivesManySessions(String mechanism) {
    PeerConnection connection = connect(mechanism, "pencil");

    int asked = 0;
    for (long passed = 0; passed < 5 * SESSION_MS; passed += 50) {
      ask(connection);
      asked++;
      stage.pass(50);
    }
    stage.pass(1_000);

    assertThat(answers).hasSize(asked).containsOnly("node=1".length());
    assertThat(events).containsExactly("connected");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256"})
  void aWrongPasswordFailsWhatWasAsked(String mechanism) {
    ask(connect(mechanism, "guess"));
    stage.until(() -> events.size() == 2);

    assertThat(answers).isEmpty();
    assertThat(events)
        .allSatisfy(event -> assertThat(event).contains("UNREACHABLE: cannot authenticate"));
  }

  @Test
  void credentialsDoNotTellTheirPassword() {
    assertThat(new PasswordCredentials("PLAIN", "node1", "pencil").toString())
        .doesNotContain("pencil");
  }
}
