package io.millrace.peer;

import io.millrace.runtime.EventLoop;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Signs in to another node by SASL, over a connection on which nothing else is asked meanwhile.
/// Belongs to the connection's loop.
///
/// ```
/// SaslHandshake --mechanism enabled--> SaslAuthenticate, once a token --the last one--> signed in
/// ```
final class SignIn {

  /// From here on tokens come in requests.
  private static final short HANDSHAKE_VERSION = 1;

  /// Says how long a session lasts, from version 1 on.
  private static final short AUTHENTICATE_VERSION = 1;

  /// The connection, and who waits for it.
  interface Asker {
    void ask(PeerRequest request, Consumer<ApiMessage> onAnswer);

    /// @param sessionMs when to sign in again; 0 for never
    void onSignedIn(long sessionMs);

    void onRefused(String reason);
  }

  /// Makes the client's next token.
  private interface Step {
    byte[] token() throws SaslException;
  }

  private final PeerCredentials credentials;
  private final SaslTokens tokens;
  private final EventLoop loop;
  private final Asker asker;
  private volatile boolean cancelled;

  SignIn(PeerCredentials credentials, SaslTokens tokens, EventLoop loop, Asker asker) {
    this.credentials = credentials;
    this.tokens = tokens;
    this.loop = loop;
    this.asker = asker;
  }

  void begin() {
    // The token first: the other node gives a sign-in only a short time.
    make(tokens::first, this::shakeHands);
  }

  /// The connection is over. A token that is still being made is dropped.
  void cancel() {
    cancelled = true;
  }

  private void shakeHands(byte[] first) {
    SaslHandshakeRequestData choice =
        new SaslHandshakeRequestData().setMechanism(credentials.mechanism());
    asker.ask(
        new PeerRequest(ApiKeys.SASL_HANDSHAKE, HANDSHAKE_VERSION, HANDSHAKE_VERSION, _ -> choice),
        answer -> onHandshake((SaslHandshakeResponseData) answer, first));
  }

  private void onHandshake(SaslHandshakeResponseData answer, byte[] first) {
    if (answer.errorCode() == Errors.NONE.code()) {
      send(first);
    } else {
      asker.onRefused(
          Errors.forCode(answer.errorCode()) + ", it has enabled " + answer.mechanisms());
    }
  }

  private void send(byte[] token) {
    SaslAuthenticateRequestData said = new SaslAuthenticateRequestData().setAuthBytes(token);
    asker.ask(
        new PeerRequest(
            ApiKeys.SASL_AUTHENTICATE, AUTHENTICATE_VERSION, AUTHENTICATE_VERSION, _ -> said),
        answer -> onToken((SaslAuthenticateResponseData) answer));
  }

  private void onToken(SaslAuthenticateResponseData answer) {
    if (answer.errorCode() != Errors.NONE.code()) {
      asker.onRefused(String.valueOf(answer.errorMessage()));
    } else if (tokens.isComplete()) {
      asker.onSignedIn(answer.sessionLifetimeMs());
    } else {
      make(
          () -> tokens.answer(answer.authBytes()),
          next -> {
            if (tokens.isComplete() && next.length == 0) {
              asker.onSignedIn(answer.sessionLifetimeMs());
            } else {
              send(next);
            }
          });
    }
  }

  private void make(Step step, Consumer<byte[]> then) {
    Executor maker = credentials.tokenMaker();
    if (maker == null) {
      outcome(step, then).run();
      return;
    }
    maker.execute(() -> {
      if (!cancelled) {
        Runnable outcome = outcome(step, then);
        loop.execute(() -> {
          if (!cancelled) {
            outcome.run();
          }
        });
      }
    });
  }

  /// Takes the step, and returns what the loop does next.
  private Runnable outcome(Step step, Consumer<byte[]> then) {
    try {
      byte[] token = step.token();
      return () -> then.accept(token);
    } catch (SaslException e) {
      return () -> asker.onRefused(String.valueOf(e.getMessage()));
    }
  }
}
