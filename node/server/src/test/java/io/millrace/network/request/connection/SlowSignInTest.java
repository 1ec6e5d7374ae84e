package io.millrace.network.request.connection;

import static io.millrace.network.request.connection.WireStage.frame;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.network.request.connection.WireStage.Client;
import io.millrace.security.LoginQueue;
import io.millrace.security.SaslListener;
import io.millrace.security.SaslMechanisms;
import io.millrace.server.api.security.SaslHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.security.CredentialProvider;
import org.junit.jupiter.api.Test;

/// Clients whose passwords a class of the operator's own knows, which may take its time.
class SlowSignInTest {

  private static final int PORT = 9096;
  private static final ListenerName CLIENTS = new ListenerName("CLIENTS");
  private static final String CLASS = "sasl.server.callback.handler.class";

  private final Queue<Runnable> judged = new ArrayDeque<>();
  private final WireStage stage = new WireStage(2, ApiTable.builder().build());

  /// Lets in whoever repeats the user's name.
  public static final class Echo implements AuthenticateCallbackHandler {

    private String user = "";

    @Override
    public void configure(
        Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> jaas) {}

    @Override
    public void handle(Callback[] callbacks) {
      for (Callback callback : callbacks) {
        switch (callback) {
          case javax.security.auth.callback.NameCallback name -> user = name.getDefaultName();
          case PlainAuthenticateCallback password ->
              password.authenticated(Arrays.equals(password.password(), user.toCharArray()));
          default -> throw new IllegalArgumentException(callback.toString());
        }
      }
    }

    @Override
    public void close() {}
  }

  private static SaslMechanisms mechanisms(Map<String, ?> settings) {
    return new SaslMechanisms(
        CLIENTS,
        settings,
        new CredentialProvider(
            ScramMechanism.mechanismNames(),
            new DelegationTokenCache(ScramMechanism.mechanismNames())));
  }

  private Client connect() {
    SaslHandlers sasl = new SaslHandlers(stage.server.clock());
    stage.listen(
        CLIENTS,
        PORT,
        ApiTable.builder()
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
            mechanisms(
                Map.of("sasl.enabled.mechanisms", List.of("PLAIN"), "plain." + CLASS, Echo.class)),
            new LoginQueue(judged::add),
            100,
            1_024));
    return stage.connect("client", PORT);
  }

  private static byte[] bare(String user, String password) {
    byte[] token = ("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(4 + token.length).putInt(token.length).put(token).array();
  }

  private static byte[] handshake() {
    return frame(
        ApiKeys.SASL_HANDSHAKE, 0, 1, new SaslHandshakeRequestData().setMechanism("PLAIN"));
  }

  @Test
  void whatTheClientSendsNextWaitsUntilItIsKnown() {
    Client client = connect();
    client.send(
        handshake(),
        bare("carol", "carol"),
        frame(ApiKeys.HEARTBEAT, 3, 3, new HeartbeatRequestData().setGroupId("g")));
    stage.until(() -> !judged.isEmpty());
    stage.pass(1_000);
    assertThat(client.frames).hasSize(1);

    judged.remove().run();
    stage.until(() -> client.frames.size() == 3);

    assertThat(client.frames.getLast().getInt(4)).isEqualTo("carol".length());
  }

  @Test
  void aWrongPasswordClosesTheConnection() {
    Client client = connect();
    client.send(handshake(), bare("carol", "guess"));
    stage.until(() -> !judged.isEmpty());

    judged.remove().run();
    stage.until(() -> client.closed);

    assertThat(client.frames).hasSize(1);
  }

  private List<Client> retryStalePassword() {
    List<Client> clients = new ArrayList<>(List.of(connect()));
    while (clients.size() < 40) {
      clients.add(stage.connect("client", PORT));
    }
    clients.forEach(client -> client.send(handshake(), bare("carol", "stale")));
    stage.pass(100);
    return clients;
  }

  @Test
  void theRightPasswordDoesNotWaitForRetriesOfAStaleOne() {
    retryStalePassword();
    Client client = stage.connect("client", PORT);
    client.send(handshake(), bare("carol", "carol"));
    stage.pass(100);

    judged.remove().run();
    judged.remove().run();
    stage.pass(100);

    assertThat(client.frames).hasSize(2);
  }

  @Test
  void tokensOfClosedConnectionsAreNotChecked() {
    retryStalePassword().forEach(Client::close);
    stage.pass(100);

    judged.remove().run();

    assertThat(judged).isEmpty();
  }

  @Test
  void settingsThatWouldLetAnybodyInAreRefused() {
    assertThatThrownBy(() -> mechanisms(Map.of("sasl.enabled.mechanisms", List.of("OAUTHBEARER"))))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("sasl.oauthbearer.jwks.endpoint.url");
    assertThatThrownBy(() ->
            mechanisms(Map.of("sasl.enabled.mechanisms", List.of("PLAIN"), CLASS, Echo.class)))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("listener.name.clients.plain." + CLASS);
  }
}
