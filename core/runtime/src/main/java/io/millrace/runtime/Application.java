package io.millrace.runtime;

import io.millrace.runtime.budget.Budget;
import java.net.InetAddress;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The unit of fairness and accounting: all clients with the same principal and the same client id,
/// apart from its instance numbers. Anonymous clients that keep their library's default id are told
/// apart by address.
///
/// Clients that agree in all three are one application: they share its budgets, and their
/// connections take turns within its turn. Clients choose their ids, so this isolates mistakes, and
/// is no access control.
///
/// @param principal as `User:name`
/// @param clientId with `*` for numbers and generated parts, as in `consumer-orders-*`
/// @param address empty unless it is needed to tell applications apart
public record Application(String principal, String clientId, String address)
    implements Budget.Creator {

  /// Owns state whose creator is not recorded, such as state loaded from a log.
  public static final Application UNKNOWN = new Application("", "", "");

  private static final String ANONYMOUS = "User:ANONYMOUS";
  private static final int MAX_CLIENT_ID_LENGTH = 128;
  private static final int MIN_HASH_LENGTH = 8;
  private static final int MAX_NAME_LENGTH = 20;
  private static final String VOWELS = "aeiouyAEIOUY";

  private static final Set<String> DEFAULT_CLIENT_IDS =
      Set.of(
          "",
          "*",
          "producer-*",
          "consumer-*",
          "consumer-null-*",
          "adminclient-*",
          "rdkafka",
          "sarama",
          "kgo",
          "kafkajs",
          "kafka-python-*",
          "kafka-python-producer-*",
          "aiokafka-*",
          "aiokafka-producer-*");

  /// Scans the client id, so hot paths keep the result.
  public static Application of(String principal, @Nullable String clientId, InetAddress address) {
    String pattern = clientId == null ? "" : pattern(clientId);
    boolean unnamed = principal.equals(ANONYMOUS) && DEFAULT_CLIENT_IDS.contains(pattern);
    return new Application(principal, pattern, unnamed ? address.getHostAddress() : "");
  }

  /// For state that clients share regardless of their addresses.
  public static Application of(String principal, String clientId) {
    return new Application(principal, pattern(clientId), "");
  }

  /// The application of a connection that has sent no request yet.
  public static Application unidentified(InetAddress address) {
    return of(ANONYMOUS, null, address);
  }

  /// Replaces each run of generated words with one `*`. Control characters become `?`, because the
  /// result is logged.
  private static String pattern(String id) {
    int length = Math.min(id.length(), MAX_CLIENT_ID_LENGTH);
    var pattern = new StringBuilder(length);
    boolean afterWildcard = false;
    int start = 0;
    while (start < length) {
      int end = start;
      while (end < length && Character.isLetterOrDigit(id.charAt(end))) {
        end++;
      }
      int stableEnd = stableEnd(id, start, end, afterWildcard);
      if (afterWildcard && stableEnd == start && end > start) {
        pattern.setLength(pattern.length() - 1);
      } else {
        afterWildcard = stableEnd < end;
        pattern.append(id, start, stableEnd).append(afterWildcard ? "*" : "");
      }
      if (end < length) {
        pattern.append(Character.isISOControl(id.charAt(end)) ? '?' : id.charAt(end));
      }
      start = end + 1;
    }
    return pattern.toString();
  }

  /// Where the part of a word ends that all instances share: `worker` of `worker17`, all of `k8s`,
  /// and nothing of a hash or a part of a UUID.
  private static int stableEnd(String id, int start, int end, boolean afterWildcard) {
    int firstDigit = end;
    int lastDigit = -1;
    int digits = 0;
    int vowels = 0;
    boolean hex = true;
    for (int i = start; i < end; i++) {
      char c = id.charAt(i);
      hex &= Character.digit(c, 16) >= 0;
      vowels += VOWELS.indexOf(c) >= 0 ? 1 : 0;
      if (Character.isDigit(c)) {
        firstDigit = Math.min(firstDigit, i);
        lastDigit = i;
        digits++;
      }
    }
    int length = end - start;
    if (afterWildcard ? hex || digits > 0 : hex && length >= MIN_HASH_LENGTH) {
      return start;
    }
    if (firstDigit + digits == end) {
      // An abbreviation such as `s3` or `ec2` before another word is no instance number.
      boolean abbreviation = digits == 1 && firstDigit > start && length <= 3 && end < id.length();
      return abbreviation ? end : firstDigit;
    }
    // A name has one short number. Unlike Kubernetes' random suffixes, a longer one has vowels.
    boolean name =
        lastDigit - firstDigit <= 1
            && (length <= 3 || !hex)
            && (length <= 4 || (length <= MAX_NAME_LENGTH && vowels * 5 >= length - digits));
    return name ? end : start;
  }

  @Override
  public String name(int clientIdLength) {
    return clientId.length() <= clientIdLength
        ? toString()
        : new Application(principal, clientId.substring(0, clientIdLength) + "*", address)
            .toString();
  }

  @Override
  public String toString() {
    return equals(UNKNOWN)
        ? "an unknown application"
        : "client id '"
            + clientId
            + "' of "
            + principal
            + (address.isEmpty() ? "" : " at " + address);
  }
}
