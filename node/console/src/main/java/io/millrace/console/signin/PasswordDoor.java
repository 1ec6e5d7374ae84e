package io.millrace.console.signin;

import io.millrace.admin.client.CallFailure;
import io.millrace.console.call.Visitor;
import io.millrace.console.call.Visitor.Rights;
import io.millrace.network.http.PasswordThrottle;
import io.millrace.security.RefusedSignIn;
import io.millrace.security.SignInObserver;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.image.ScramImage;
import org.jspecify.annotations.Nullable;

/// Lets the cluster's SCRAM users in. The password is checked and forgotten. A session ends early
/// when its user is deleted or has another password.
public final class PasswordDoor implements Door {

  private static final int MOST_CHARACTERS = 1_000;

  /// Each costs milliseconds of CPU.
  private final Semaphore trying = new Semaphore(2);

  private final Users users;
  private final boolean readOnly;
  private final Rights rights;
  private final SignInObserver observer;
  private final Sessions sessions;
  private final PasswordThrottle throttle;

  /// @param scram the users as the metadata has them now
  /// @param observer hears who signs in, and who could not
  public PasswordDoor(
      Supplier<ScramImage> scram, boolean readOnly, Rights rights, SignInObserver observer) {
    this(scram, readOnly, rights, observer, System::nanoTime);
  }

  PasswordDoor(
      Supplier<ScramImage> scram,
      boolean readOnly,
      Rights rights,
      SignInObserver observer,
      LongSupplier nanos) {
    this.users = new Users(scram);
    this.readOnly = readOnly;
    this.rights = rights;
    this.observer = observer;
    this.sessions = new Sessions(nanos);
    this.throttle = new PasswordThrottle(nanos);
  }

  @Override
  public String way() {
    return "password";
  }

  @Override
  public @Nullable Visitor visitor(
      @Nullable String authorization, @Nullable String cookies, InetAddress address) {
    KafkaPrincipal user = sessions.user(cookies);
    return user == null ? null : new Visitor(user, address, readOnly, rights);
  }

  Sessions sessions() {
    return sessions;
  }

  @Override
  public String signIn(String user, String password, InetAddress address) throws CallFailure {
    byte[] mark = users.mark(user);
    Visitor visitor = authenticate(user, password, address);
    if (visitor == null || mark == null) {
      throw new CallFailure(403, "The user or the password is wrong");
    }
    return sessions.begin(visitor.principal(), () -> MessageDigest.isEqual(mark, users.mark(user)));
  }

  @Override
  public @Nullable Visitor authenticate(String user, String password, InetAddress address)
      throws CallFailure {
    if (!awaitTurn()) {
      throw new CallFailure(503, "Too many concurrent sign-ins: try again in a second");
    }
    try {
      return check(user, password, address);
    } finally {
      trying.release();
    }
  }

  /// Scripts call in parallel, so a check waits briefly for the ones before it.
  private boolean awaitTurn() {
    try {
      return trying.tryAcquire(2, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private @Nullable Visitor check(String user, String password, InetAddress address)
      throws CallFailure {

    long wait = throttle.waitSeconds(user, address);
    if (wait > 0) {
      observer.refused(
          new RefusedSignIn(address, Sessions.LISTENER, null, "too many wrong passwords"));
      throw new CallFailure(429, "Too many wrong passwords: try again in " + wait + " s");
    }
    boolean right =
        !user.isEmpty()
            && user.length() <= MOST_CHARACTERS
            && password.getBytes(StandardCharsets.UTF_8).length <= MOST_CHARACTERS
            && users.isPassword(user, password);
    if (!right) {
      throttle.onFailure(user, address);
      observer.refused(
          new RefusedSignIn(
              address, Sessions.LISTENER, user.isEmpty() ? null : user, "wrong password"));
      return null;
    }
    throttle.onSuccess(user, address);
    KafkaPrincipal principal = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user);
    observer.signedIn(principal, address, Sessions.LISTENER, "SCRAM");
    return new Visitor(principal, address, readOnly, rights);
  }

  @Override
  public String signOut(@Nullable String cookies) {
    return sessions.end(cookies);
  }
}
