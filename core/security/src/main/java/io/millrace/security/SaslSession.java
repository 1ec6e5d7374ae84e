package io.millrace.security;

import io.millrace.runtime.Clock;
import io.millrace.runtime.Delays;
import io.millrace.runtime.Faults;
import io.millrace.runtime.Invariant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.authenticator.SaslInternalConfigs;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jspecify.annotations.Nullable;

/// How far one client is with signing in by SASL. Belongs to the connection's loop.
///
/// ```
///  STRANGER --SaslHandshake--> TALKING --last token--> KNOWN
///                                 |                      |  session over, or soon
///                                 |                      +--SaslHandshake--> TALKING
///                                 +--wrong token--> REFUSED
/// ```
public final class SaslSession {

  private static final String CREDENTIAL_END =
      SaslInternalConfigs.CREDENTIAL_LIFETIME_MS_SASL_NEGOTIATED_PROPERTY_KEY;
  private static final long NANOS_PER_MS = 1_000_000;

  private static final long FOR_EVER = -1;

  /// A client that signs in again and again would keep its loop busy.
  private static final long SHORTEST_NANOS = 1_000 * NANOS_PER_MS;

  private static final byte[] NAMELESS = {};

  /// Kafka's parser needs some stack for each character of a message of SCRAM: 2,000 characters
  /// take all that a thread has.
  private static final int MOST_SCRAM_BYTES = TriedUser.MOST_TOKEN_BYTES;

  private enum State {
    STRANGER,
    TALKING,
    KNOWN,
    REFUSED
  }

  private final SaslListener listener;
  private final Authentication authentication;
  private final ClientIdentity identity;
  private final @Nullable SSLSession tls;

  private State state = State.STRANGER;
  private @Nullable SaslServer exchange;
  private boolean bare;
  private LoginQueue.@Nullable Login queued;

  /// The first token of the exchange, as far as it may name a user.
  private byte @Nullable [] firstToken;

  /// Who has signed in before, and since when.
  private @Nullable KafkaPrincipal principal;

  private @Nullable String scramName;
  private String usedMechanism = "";

  private long knownSinceNanos;

  /// When the last re-authentication began; null before the first.
  private @Nullable Long reauthenticatedNanos;

  /// How long the client is known; [#FOR_EVER] without an end.
  private long knownForMs;

  /// What becomes of a client's token.
  public sealed interface Verdict {

    /// The client may go on, or has signed in.
    ///
    /// @param token for the client, empty at the end
    /// @param sessionMs when it has to sign in again; 0 for never, or not signed in yet
    record Answered(byte[] token, long sessionMs) implements Verdict {}

    /// The client may not.
    ///
    /// @param why what it may be told; the cause is for the operator alone
    record Refused(SaslAuthenticationException why) implements Verdict {}
  }

  /// What a mechanism says to a token. The session has not changed yet.
  private record Judgement(byte[] answer, @Nullable Exception failure) {}

  /// @param authentication says who has signed in
  /// @param identity of the client, who is ANONYMOUS until it has signed in
  /// @param tls null where the connection is not encrypted
  public SaslSession(
      SaslListener listener,
      Authentication authentication,
      ClientIdentity identity,
      @Nullable SSLSession tls) {
    this.listener = listener;
    this.authentication = authentication;
    this.identity = identity;
    this.tls = tls;
  }

  public SaslListener listener() {
    return listener;
  }

  /// The largest request that the client may send now.
  public int mostBytes() {
    return state == State.KNOWN ? Integer.MAX_VALUE : listener.maxTokenBytes();
  }

  /// Whether the client has signed in, and its session is not over.
  public boolean isKnown(long nowNanos) {
    return state == State.KNOWN && !isOver(nowNanos);
  }

  /// Whether the client has signed in at any time.
  public boolean hasSignedIn() {
    return principal != null;
  }

  private boolean isOver(long nowNanos) {
    return knownForMs != FOR_EVER && nowNanos - knownSinceNanos > knownForMs * NANOS_PER_MS;
  }

  /// Whether a request of this API may be handled now.
  public boolean admits(ApiKeys api, long nowNanos) {
    return switch (state) {
      case STRANGER -> api == ApiKeys.API_VERSIONS || api == ApiKeys.SASL_HANDSHAKE;
      case TALKING -> api == ApiKeys.SASL_AUTHENTICATE;
      case KNOWN -> api == ApiKeys.SASL_HANDSHAKE || !isOver(nowNanos);
      case REFUSED -> false;
    };
  }

  /// Fails an exchange that is in progress, because the client sent another request.
  ///
  /// @return whether there was one
  public boolean abortExchange() {
    if (state != State.TALKING) {
      return false;
    }
    state = State.REFUSED;
    return true;
  }

  /// Whether tokens come without requests around them, as after version 0 of SaslHandshake.
  public boolean takesBareTokens() {
    return bare && state == State.TALKING;
  }

  /// Empty until the client has authenticated.
  public String usedMechanism() {
    return usedMechanism;
  }

  /// The mechanisms that the client may choose from.
  public List<String> mechanisms() {
    return listener.mechanisms().names();
  }

  /// The client chooses a mechanism.
  ///
  /// @param bareTokens whether its tokens come without requests around them
  /// @return whether it may; else it is refused
  public boolean begin(String mechanism, boolean bareTokens) {
    exchange = listener.mechanisms().begin(mechanism);
    bare = bareTokens;
    firstToken = null;
    state = exchange == null ? State.REFUSED : State.TALKING;
    return exchange != null;
  }

  /// Whether a handshake may begin now. As in Kafka, a re-authentication needs a session that
  /// expires, and begins at least a second after the previous one.
  public boolean admitHandshake(long nowNanos) {
    if (state != State.KNOWN) {
      return true;
    }
    if (knownForMs == FOR_EVER
        || (reauthenticatedNanos != null && nowNanos - reauthenticatedNanos < SHORTEST_NANOS)) {
      return false;
    }
    reauthenticatedNanos = nowNanos;
    return true;
  }

  /// Takes a token of the client. Another thread looks at it where that may take long; the client's
  /// next request waits until then.
  ///
  /// @param loop the connection's
  /// @param then gets the verdict, on the loop
  public void take(byte[] token, Clock clock, Executor loop, Consumer<Verdict> then) {
    SaslServer server = Invariant.present(exchange, "SASL exchange");
    if (firstToken == null) {
      firstToken = token.length <= TriedUser.MOST_TOKEN_BYTES ? token : NAMELESS;
    }
    if (!listener.mechanisms().blocks(server.getMechanismName())) {
      then.accept(conclude(server, judge(server, token), clock));
      return;
    }
    Object client = Arrays.asList(identity.address(), triedUser());
    queued =
        new LoginQueue.Login(
            client,
            token,
            clock,
            () -> {
              Judgement judgement = judge(server, token);
              loop.execute(() -> {
                queued = null;
                then.accept(conclude(server, judgement, clock));
              });
              return judgement.failure == null;
            });
    listener.logins().submit(queued);
  }

  /// The connection is closed: a token that still waits is not checked.
  public void close() {
    if (queued != null) {
      listener.logins().cancel(queued);
    }
  }

  private static Judgement judge(SaslServer server, byte[] token) {
    try {
      if (token.length > MOST_SCRAM_BYTES && ScramMechanism.isScram(server.getMechanismName())) {
        throw new SaslException("a message of " + token.length + " bytes");
      }
      byte[] answer = server.evaluateResponse(token);
      return new Judgement(answer == null ? new byte[0] : answer, null);
    } catch (SaslException | RuntimeException e) {
      Faults.contain(e);
      return new Judgement(new byte[0], e);
    }
  }

  private Verdict conclude(SaslServer server, Judgement judgement, Clock clock) {
    Exception failure = judgement.failure;
    if (failure == null) {
      try {
        if (server.isComplete()) {
          signIn(server, clock);
        }
        return new Verdict.Answered(
            judgement.answer, state == State.KNOWN ? Math.max(0, knownForMs) : 0);
      } catch (RuntimeException e) {
        Faults.contain(e);
        failure = e;
      }
    }
    state = State.REFUSED;
    // What else is wrong would tell which users there are.
    return new Verdict.Refused(
        failure instanceof SaslAuthenticationException told
            ? told
            : new SaslAuthenticationException(
                "Authentication failed due to invalid credentials with SASL mechanism "
                    + server.getMechanismName(),
                failure));
  }

  private void signIn(SaslServer server, Clock clock) {
    boolean byToken = byToken(server);
    long forMs = sessionMs(server, clock.wallMs());
    if (forMs == 0 && byToken) {
      throw new SaslAuthenticationException("The delegation token has expired");
    }
    KafkaPrincipal signedIn =
        authentication.principal(
            new SaslAuthenticationContext(
                server,
                identity.protocol(),
                identity.address(),
                identity.listener().value(),
                Optional.ofNullable(tls)));
    signedIn.tokenAuthenticated(byToken);
    if (principal != null && !principal.equals(signedIn)) {
      throw new SaslAuthenticationException(
          "Cannot change principals during re-authentication from "
              + principal
              + " to "
              + signedIn);
    }
    principal = signedIn;
    if (ScramMechanism.isScram(server.getMechanismName())) {
      scramName = byToken ? triedUser() : server.getAuthorizationID();
    }
    usedMechanism = server.getMechanismName();
    identity.signIn(signedIn);
    knownSinceNanos = clock.nanos();
    knownForMs = forMs;
    state = State.KNOWN;
    exchange = null;
    firstToken = null;
  }

  /// Whether the client has authenticated, or is authenticating, with one of these SCRAM user names
  /// or delegation token ids.
  public boolean usesAny(Set<String> names) {
    return Stream.of(scramName, triedUser()).filter(Objects::nonNull).anyMatch(names::contains);
  }

  /// The user that the client tries to be; null where it has named none.
  public @Nullable String triedUser() {
    return exchange == null || firstToken == null
        ? null
        : TriedUser.of(exchange.getMechanismName(), firstToken);
  }

  /// Whether the client is a delegation token, which signs in like a user of SCRAM.
  private static boolean byToken(SaslServer server) {
    return ScramMechanism.isScram(server.getMechanismName())
        && Boolean.parseBoolean(
            String.valueOf(server.getNegotiatedProperty(ScramLoginModule.TOKEN_AUTH_CONFIG)));
  }

  /// A session ends with what the client has signed in by, or after the longest time that the
  /// listener allows.
  private long sessionMs(SaslServer server, long nowMs) {
    long most = listener.mechanisms().maxSessionMs(server.getMechanismName());
    if (server.getNegotiatedProperty(CREDENTIAL_END) instanceof Long endMs) {
      most = Math.clamp(endMs - nowMs, 0, most);
    }
    return most > Delays.NEVER_MS ? FOR_EVER : most;
  }
}
