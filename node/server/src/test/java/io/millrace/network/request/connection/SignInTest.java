package io.millrace.network.request.connection;

import static io.millrace.network.request.connection.WireStage.frame;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.network.request.Request.ListenerRole;
import io.millrace.network.request.connection.WireStage.Client;
import io.millrace.network.request.gate.ConnectionLimits;
import io.millrace.security.LoginQueue;
import io.millrace.security.SaslListener;
import io.millrace.security.SaslMechanisms;
import io.millrace.server.api.security.SaslHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.security.CredentialProvider;
import org.junit.jupiter.api.Test;

/// Clients of a listener with SASL: who has not signed in reaches nothing else.
class SignInTest {

  private static final int PORT = 9095;
  private static final int DELAY_MS = 100;
  private static final long SESSION_MS = 60_000;
  private static final ListenerName CLIENTS = new ListenerName("CLIENTS");

  private final WireStage stage = new WireStage(1, ApiTable.builder().build());

  SignInTest() {
    listen(PORT, SESSION_MS);
  }

  private void listen(int port, long sessionMs) {
    SaslHandlers sasl = new SaslHandlers(stage.server.clock());
    stage.listen(
        CLIENTS,
        port,
        ApiTable.builder()
            .serve(ApiKeys.API_VERSIONS, (_, _, out) -> out.respond(new ApiVersionsResponseData()))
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
                CLIENTS,
                Map.of(
                    "sasl.enabled.mechanisms",
                    List.of("PLAIN", "SCRAM-SHA-256"),
                    "plain.connections.max.reauth.ms",
                    sessionMs,
                    "plain.sasl.jaas.config",
                    new Password(
                        PlainLoginModule.class.getName()
                            + " required user_alice=\"secret\" user_b=\"c\";")),
                new CredentialProvider(
                    ScramMechanism.mechanismNames(),
                    new DelegationTokenCache(ScramMechanism.mechanismNames()))),
            new LoginQueue(Runnable::run),
            DELAY_MS,
            1_024));
  }

  private static byte[] handshake(int version, String mechanism) {
    return frame(
        ApiKeys.SASL_HANDSHAKE, version, 1, new SaslHandshakeRequestData().setMechanism(mechanism));
  }

  private static byte[] password(String user, String password) {
    return ("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] authenticate(String user, String password) {
    return frame(
        ApiKeys.SASL_AUTHENTICATE,
        2,
        2,
        new SaslAuthenticateRequestData().setAuthBytes(password(user, password)));
  }

  private static byte[] heartbeat() {
    return frame(ApiKeys.HEARTBEAT, 3, 3, new HeartbeatRequestData().setGroupId("g"));
  }

  private SaslAuthenticateResponseData signIn(Client client, String user, String password) {
    int before = client.frames.size();
    client.send(handshake(1, "PLAIN"), authenticate(user, password));
    stage.until(() -> client.frames.size() == before + 2);
    ByteBuffer answer = client.frames.getLast().duplicate().position(5);
    return new SaslAuthenticateResponseData(new ByteBufferAccessor(answer), (short) 2);
  }

  private Client connect() {
    return stage.connect("client", PORT);
  }

  @Test
  void aClientThatHasSignedInIsKnownByItsName() {
    Client client = connect();

    SaslAuthenticateResponseData answer = signIn(client, "alice", "secret");
    client.send(heartbeat());
    stage.until(() -> client.frames.size() == 3);

    assertThat(Errors.forCode(answer.errorCode())).isEqualTo(Errors.NONE);
    assertThat(answer.sessionLifetimeMs()).isEqualTo(SESSION_MS);
    assertThat(client.frames.getLast().getInt(4)).isEqualTo("alice".length());
  }

  @Test
  void aStrangerReachesNothingButTheSignIn() {
    Client client = connect();
    client.send(frame(ApiKeys.API_VERSIONS, 0, 1, new ApiVersionsRequestData()), heartbeat());

    stage.until(() -> client.closed);
    assertThat(client.frames).hasSize(1);
  }

  @Test
  void aWrongPasswordIsAnsweredLateAndTheConnectionCloses() {
    Client client = connect();
    long before = stage.server.clock().nanos();

    SaslAuthenticateResponseData answer = signIn(client, "alice", "guess");
    long tookMs = (stage.server.clock().nanos() - before) / 1_000_000;
    stage.until(() -> client.closed);

    assertThat(Errors.forCode(answer.errorCode())).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
    assertThat(answer.errorMessage()).doesNotContain("guess");
    assertThat(tookMs).isGreaterThanOrEqualTo(DELAY_MS);
  }

  @Test
  void aMechanismThatIsNotEnabledIsRefusedWithTheListOfThose() {
    Client client = connect();
    client.send(handshake(1, "GSSAPI"));
    stage.until(() -> client.closed);

    SaslHandshakeResponseData answer =
        new SaslHandshakeResponseData(
            new ByteBufferAccessor(client.frames.getFirst().position(4)), (short) 1);
    assertThat(Errors.forCode(answer.errorCode())).isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM);
    assertThat(answer.mechanisms()).containsExactly("PLAIN", "SCRAM-SHA-256");
  }

  @Test
  void oldClientsSendTheirTokensBare() {
    Client client = connect();
    byte[] token = password("b", "c");
    client.send(
        handshake(0, "PLAIN"),
        ByteBuffer.allocate(4 + token.length).putInt(token.length).put(token).array(),
        heartbeat());
    stage.until(() -> client.frames.size() == 3);

    assertThat(client.frames.get(1).remaining()).isZero();
    assertThat(client.frames.getLast().getInt(4)).isEqualTo(1);
  }

  @Test
  void aSessionEndsUnlessTheClientSignsInAgainAsTheSameUser() {
    Client faithful = connect();
    Client other = connect();
    Client idle = connect();
    List.of(faithful, other, idle).forEach(client -> signIn(client, "alice", "secret"));

    stage.pass(SESSION_MS - 1_000);
    assertThat(signIn(faithful, "alice", "secret").errorCode()).isZero();
    assertThat(Errors.forCode(signIn(other, "b", "c").errorCode()))
        .isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
    stage.pass(2_000);
    faithful.send(heartbeat());
    idle.send(heartbeat());

    stage.until(() -> idle.closed && other.closed && faithful.frames.size() == 5);
    assertThat(faithful.closed).isFalse();
  }

  @Test
  void onlyReauthenticationsMustBeASecondApart() {
    Client client = connect();
    signIn(client, "alice", "secret");
    assertThat(signIn(client, "alice", "secret").errorCode()).isZero();
    stage.pass(1_000);
    assertThat(signIn(client, "alice", "secret").errorCode()).isZero();

    client.send(handshake(1, "PLAIN"));

    stage.until(() -> client.frames.size() == 7);
    assertThat(Errors.forCode(client.frames.getLast().getShort(4)))
        .isEqualTo(Errors.ILLEGAL_SASL_STATE);
  }

  @Test
  void aSessionTooLongForNanosecondsNeverEnds() {
    listen(PORT + 1, Long.MAX_VALUE - 1);
    Client client = stage.connect("client", PORT + 1);
    assertThat(signIn(client, "alice", "secret").sessionLifetimeMs()).isZero();

    client.send(heartbeat());

    stage.until(() -> client.frames.size() == 3);
    assertThat(client.closed).isFalse();
  }

  @Test
  void aStrangerMayNotStayThoughItKeepsAsking() {
    Client silent = connect();
    Client curious = connect();
    curious.send(handshake(1, "PLAIN"));
    Client known = connect();
    signIn(known, "alice", "secret");

    stage.pass(SignInDeadline.SECONDS * 1_000 + 1_000);

    assertThat(silent.closed).isTrue();
    assertThat(curious.closed).isTrue();
    assertThat(known.closed).isFalse();
  }

  @Test
  void aSlowAuthenticationThatMakesProgressIsNotClosed() {
    Client slow = connect();
    stage.pass(20_000);
    slow.send(handshake(1, "PLAIN"));
    stage.pass(20_000);
    assertThat(slow.closed).isFalse();

    stage.pass(11_000);
    assertThat(slow.closed).isTrue();
  }

  /// Strangers that say nothing would keep everybody out where connections are counted.
  @Test
  void strangersGiveTheirPlacesToThoseWhoWait() {
    int none = ConnectionLimits.NONE;
    stage.gate.update(
        new ConnectionLimits(3, none, Map.of(), none, Map.of(), none, Map.of(), null));
    Client known = connect();
    signIn(known, "alice", "secret");
    Client silent = connect();
    stage.pass(100);
    Client curious = connect();
    curious.send(handshake(1, "PLAIN"));

    Client next = connect();
    stage.pass(500);
    assertThat(silent.closed).as("it has time to sign in").isFalse();
    assertThat(signIn(next, "b", "c").errorCode()).isZero();

    stage.until(() -> silent.closed);
    assertThat(curious.closed).as("nobody else waits").isFalse();
    stage.gate.update(
        new ConnectionLimits(2, none, Map.of(), none, Map.of(), none, Map.of(), null));
    stage.path.shed(ListenerRole.BROKER);
    stage.until(() -> curious.closed);
    assertThat(known.closed).as("although it was idle longest").isFalse();
  }

  @Test
  void aStrangerMaySendLittle() {
    Client client = connect();
    client.send(
        frame(
            ApiKeys.SASL_HANDSHAKE,
            1,
            1,
            new SaslHandshakeRequestData().setMechanism("x".repeat(2_000))));

    stage.until(() -> client.closed);
    assertThat(client.frames).isEmpty();
  }

  @Test
  void anotherRequestAfterTheHandshakeGetsAnErrorBeforeTheConnectionCloses() {
    for (byte[] request :
        List.of(
            frame(ApiKeys.API_VERSIONS, 0, 2, new ApiVersionsRequestData()),
            frame(ApiKeys.HEARTBEAT, 0, 2, new HeartbeatRequestData()),
            handshake(1, "PLAIN"))) {
      Client client = connect();
      client.send(handshake(1, "PLAIN"), request);
      stage.until(() -> client.closed);

      assertThat(client.frames).hasSize(2);
      assertThat(Errors.forCode(client.frames.getLast().getShort(4)))
          .isEqualTo(Errors.ILLEGAL_SASL_STATE);
    }
  }
}
