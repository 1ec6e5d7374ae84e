package io.millrace.network.http;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Delays password guesses. Thread-safe.
///
/// | counter | limits |
/// |---|---|
/// | failures of an account from one address | that account at that address |
/// | failures of an account | that account at addresses where it has never authenticated |
/// | accounts that failed from an address | accounts that have never authenticated there |
///
/// So failures of other accounts or addresses cannot lock out a returning user. A success resets no
/// counter: a script with valid credentials would otherwise renew the guesses of an attacker.
public final class PasswordThrottle {
  private static final int FREE_FAILURES = 5;
  private static final int FREE_ACCOUNTS = 10;
  private static final int MAX_DOUBLINGS = 6;
  private static final int MAX_ENTRIES = 20_000;
  private static final int MAX_NAME_LENGTH = 128;
  private static final long EXPIRY_NANOS = MINUTES.toNanos(15);

  /// Null stands for all accounts, or all addresses.
  private record Key(@Nullable String account, @Nullable InetAddress address) {
    Key {
      if (account != null && account.length() > MAX_NAME_LENGTH) {
        account = account.substring(0, MAX_NAME_LENGTH);
      }
    }
  }

  private record Failures(int count, long lastNanos) {}

  private final LongSupplier nanos;
  private final SequencedMap<Key, Failures> failures = new LinkedHashMap<>();
  private final SequencedMap<Key, Boolean> authenticated = new LinkedHashMap<>();

  public PasswordThrottle(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /// The time until a password may be checked; 0 for now.
  public synchronized long waitSeconds(String account, InetAddress address) {
    var pair = new Key(account, address);
    long wait =
        authenticated.containsKey(pair)
            ? waitNanos(pair, FREE_FAILURES)
            : Math.max(
                waitNanos(new Key(account, null), FREE_FAILURES),
                waitNanos(new Key(null, address), FREE_ACCOUNTS));
    return Math.ceilDiv(wait, SECONDS.toNanos(1));
  }

  public synchronized void onFailure(String account, InetAddress address) {
    increment(new Key(account, null));
    if (increment(new Key(account, address)) == 1) {
      increment(new Key(null, address));
    }
  }

  public synchronized void onSuccess(String account, InetAddress address) {
    put(authenticated, new Key(account, address), true);
  }

  private long waitNanos(Key key, int free) {
    Failures past = failures.get(key);
    if (past == null || past.count < free) {
      return 0;
    }
    long delay = SECONDS.toNanos(1L << Math.min(MAX_DOUBLINGS, past.count - free));
    return Math.max(0, delay - (nanos.getAsLong() - past.lastNanos));
  }

  private int increment(Key key) {
    long now = nanos.getAsLong();
    Failures past = failures.get(key);
    int count = past == null || now - past.lastNanos > EXPIRY_NANOS ? 1 : past.count + 1;
    put(failures, key, new Failures(count, now));
    return count;
  }

  private static <V> void put(SequencedMap<Key, V> map, Key key, V value) {
    map.putLast(key, value);
    if (map.size() > MAX_ENTRIES) {
      map.pollFirstEntry();
    }
  }
}
