package io.millrace.console.signin;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.kafka.common.cache.Cache;
import org.apache.kafka.common.cache.LRUCache;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// Who has signed in, by a cookie that no script can read. A session ends after half an hour
/// without a call, after eight hours, and at the sign-out. A monitor.
final class Sessions {

  /// How the audit log names the way by which visitors come.
  static final String LISTENER = "CONSOLE";

  private static final String COOKIE = "__Host-millrace=";
  private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(30);
  private static final long LONGEST_NANOS = TimeUnit.HOURS.toNanos(8);
  private static final int MOST = 2_000;

  private record Session(
      KafkaPrincipal user, BooleanSupplier holds, long beganNanos, long usedNanos) {}

  private final LongSupplier nanos;

  /// By cookie.
  private final Cache<String, Session> sessions = new LRUCache<>(MOST);

  Sessions(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /// The header `Set-Cookie` that gives the cookie this value.
  static String setCookie(String value) {
    return COOKIE + value + "; Path=/; Secure; HttpOnly; SameSite=Strict";
  }

  /// The cookie's value in a header `Cookie`; empty where it has none.
  static String cookie(@Nullable String cookies) {
    return cookies == null
        ? ""
        : Arrays.stream(cookies.split(";"))
            .map(String::strip)
            .filter(it -> it.startsWith(COOKIE))
            .map(it -> it.substring(COOKIE.length()))
            .findFirst()
            .orElse("");
  }

  /// @param holds asked at each call; the session ends where it says no
  /// @return the header `Set-Cookie`
  synchronized String begin(KafkaPrincipal user, BooleanSupplier holds) {
    String cookie = TokenDoor.newToken();
    long now = nanos.getAsLong();
    sessions.put(cookie, new Session(user, holds, now, now));
    return setCookie(cookie);
  }

  /// Null where the browser has no session.
  synchronized @Nullable KafkaPrincipal user(@Nullable String cookies) {
    String cookie = cookie(cookies);
    Session session = sessions.get(cookie);
    long now = nanos.getAsLong();
    if (session == null
        || now - session.usedNanos > IDLE_NANOS
        || now - session.beganNanos > LONGEST_NANOS
        || !session.holds.getAsBoolean()) {
      sessions.remove(cookie);
      return null;
    }
    sessions.put(cookie, new Session(session.user, session.holds, session.beganNanos, now));
    return session.user;
  }

  /// @return the header `Set-Cookie` that makes the browser forget
  synchronized String end(@Nullable String cookies) {
    sessions.remove(cookie(cookies));
    return setCookie("") + "; Max-Age=0";
  }
}
