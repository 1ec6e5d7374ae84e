package io.millrace.console.signin;

import io.millrace.admin.client.CallFailure;
import io.millrace.console.call.Visitor;
import io.millrace.network.http.PasswordThrottle;
import io.millrace.security.RefusedSignIn;
import io.millrace.security.SignInObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets in the people for whom an OpenID provider vouches. SCRAM users still get in by password,
/// also while the provider is down.
///
/// ```
///  begin: a secret in the cookie → the browser signs in at the provider, and comes back with a code
///  finish: the node trades the code for an ID token → a session replaces the secret in the cookie
/// ```
public final class OpenIdDoor implements Door {

  private static final Logger LOG = LoggerFactory.getLogger(OpenIdDoor.class);
  private static final int ATTEMPT_S = 600;

  /// A slow provider must not hold all the calls that the console takes at a time.
  private final Semaphore asking = new Semaphore(8);

  private final PasswordThrottle throttle = new PasswordThrottle(System::nanoTime);
  private final OpenIdSettings settings;
  private final PasswordDoor passwords;
  private final SignInObserver observer;
  private @Nullable OpenIdProvider provider;
  private long quietUntilNanos = System.nanoTime();

  public OpenIdDoor(OpenIdSettings settings, PasswordDoor passwords, SignInObserver observer) {
    this.settings = settings;
    this.passwords = passwords;
    this.observer = observer;
  }

  /// Where a browser goes to sign in, and the header `Set-Cookie` that it gets first.
  public record Detour(String url, String cookie) {}

  /// @param origin of the console, as the browser names it
  public Detour begin(String origin) throws CallFailure, InterruptedException {
    OpenIdAttempt attempt = new OpenIdAttempt(TokenDoor.newToken(), origin);
    enter();
    try {
      return new Detour(
          provider().signInUrl(attempt),
          Sessions.setCookie(attempt.secret()) + "; Max-Age=" + ATTEMPT_S);
    } catch (IOException e) {
      throw unusable(e);
    } finally {
      asking.release();
    }
  }

  /// Takes what the browser has brought back from the provider.
  ///
  /// @return the header `Set-Cookie` of the new session
  public String finish(
      String origin, String code, String state, @Nullable String cookies, InetAddress address)
      throws CallFailure, InterruptedException {
    OpenIdAttempt attempt = new OpenIdAttempt(Sessions.cookie(cookies), origin);
    if (attempt.secret().isEmpty()
        || !Utils.isEqualConstantTime(attempt.state().toCharArray(), state.toCharArray())) {
      observer.refused(
          new RefusedSignIn(address, Sessions.LISTENER, null, "expired or foreign OpenID state"));
      throw new CallFailure(
          403, "This sign-in has expired, or was started in another browser: try again");
    }
    // The user is unknown until the provider responds, so each address counts as an account.
    String from = address.getHostAddress();
    long wait = throttle.waitSeconds(from, address);
    if (wait > 0) {
      observer.refused(
          new RefusedSignIn(address, Sessions.LISTENER, null, "too many refused sign-ins"));
      throw new CallFailure(429, "Too many refused sign-ins: try again in " + wait + " s");
    }
    enter();
    try {
      KafkaPrincipal user =
          new KafkaPrincipal(KafkaPrincipal.USER_TYPE, provider().user(attempt, code));
      observer.signedIn(user, address, Sessions.LISTENER, "OPENID");
      return passwords.sessions().begin(user, () -> true);
    } catch (OpenIdProvider.Refused e) {
      throttle.onFailure(from, address);
      observer.refused(
          new RefusedSignIn(address, Sessions.LISTENER, null, String.valueOf(e.getMessage())));
      throw new CallFailure(403, "The sign-in is refused: " + e.getMessage());
    } catch (IOException e) {
      throw unusable(e);
    } finally {
      asking.release();
    }
  }

  private void enter() throws CallFailure {
    if (!asking.tryAcquire()) {
      throw new CallFailure(503, "Too many concurrent sign-ins: try again in a second");
    }
  }

  /// Made for the first visitor: its HTTP client has a thread.
  private synchronized OpenIdProvider provider() {
    if (provider == null) {
      provider = new OpenIdProvider(settings);
    }
    return provider;
  }

  /// Strangers can cause this, so the log gets a line a minute at most.
  private synchronized CallFailure unusable(IOException cause) {
    if (System.nanoTime() - quietUntilNanos >= 0) {
      quietUntilNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
      LOG.warn("The OpenID provider {} cannot be used: {}", settings.issuer(), cause.toString());
    }
    return new CallFailure(502, "The identity provider cannot be used; the node's log says why");
  }

  @Override
  public String way() {
    return "openid";
  }

  @Override
  public @Nullable Visitor visitor(
      @Nullable String authorization, @Nullable String cookies, InetAddress address) {
    return passwords.visitor(authorization, cookies, address);
  }

  @Override
  public String signIn(String user, String password, InetAddress address) throws CallFailure {
    return passwords.signIn(user, password, address);
  }

  @Override
  public String signOut(@Nullable String cookies) {
    return passwords.signOut(cookies);
  }

  @Override
  public @Nullable Visitor authenticate(String user, String password, InetAddress address)
      throws CallFailure {
    return passwords.authenticate(user, password, address);
  }
}
