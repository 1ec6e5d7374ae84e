package io.millrace.peer;

import io.millrace.peer.PeerFailure.Kind;
import io.millrace.runtime.Delays;
import io.millrace.runtime.Entropy;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Timer;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Signs in when a connection opens, and again before each session ends, so that the connection
/// lives on. Belongs to the connection's loop.
final class StandingSignIn implements SignIn.Asker {

  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.metadata.peer.StandingSignIn");

  /// For each answer. One that refuses comes late on purpose.
  private static final int ANSWER_MS = 2_000;

  /// Who has signed in may do so again after a second.
  private static final long SHORTEST_MS = 1_001;

  private final PeerConnection connection;
  private final PeerCredentials credentials;
  private final Entropy entropy;
  private final EventLoop loop;
  private final String host;
  private @Nullable SignIn underWay;

  /// Runs until this node has to sign in again.
  private @Nullable Timer renewal;

  /// Why the last try failed, so that the log tells of it once.
  private @Nullable String refusal;

  StandingSignIn(
      PeerConnection connection,
      String host,
      PeerCredentials credentials,
      Entropy entropy,
      EventLoop loop) {
    this.host = host;
    this.connection = connection;
    this.credentials = credentials;
    this.entropy = entropy;
    this.loop = loop;
  }

  /// Whether other requests have to wait.
  boolean isUnderWay() {
    return underWay != null;
  }

  void begin() {
    underWay = new SignIn(credentials, credentials.tokens(entropy, host), loop, this);
    underWay.begin();
  }

  /// The connection is over.
  void end() {
    if (underWay != null) {
      underWay.cancel();
      underWay = null;
    }
    if (renewal != null) {
      renewal.cancel();
      renewal = null;
    }
  }

  @Override
  public void ask(PeerRequest request, Consumer<ApiMessage> onAnswer) {
    connection.askFirst(request, request.latestVersion(), ANSWER_MS, onAnswer);
  }

  @Override
  public void onSignedIn(long sessionMs) {
    underWay = null;
    refusal = null;
    if (sessionMs > 0 && sessionMs <= Delays.NEVER_MS) {
      // As early as Kafka's clients do.
      long renewalMs = Math.max(sessionMs * 85 / 100, SHORTEST_MS);
      renewal = loop.schedule(renewalMs * 1_000_000, this::begin);
    }
    connection.onSignedIn();
  }

  @Override
  public void onRefused(String reason) {
    if (!reason.equals(refusal)) {
      refusal = reason;
      LOG.warn(
          "{} rejected this node's authentication as {}: {}",
          connection.address(),
          credentials,
          reason);
    }
    connection.lose(new PeerFailure(Kind.UNREACHABLE, "cannot authenticate: " + reason));
  }
}
