package io.millrace.network.request;

import io.millrace.security.Caller;
import java.util.EnumSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// Selects the clients that must return to their bootstrap servers, because their topics have moved
/// to another cluster.
///
/// Millrace's brokers, links, console and commands are exempt, so no rule can stop replication or
/// lock the operator out. They are recognized by names that any client can claim: this is not
/// access control.
///
/// @param listeners in upper case
/// @param principals as `User:name`
public record RebootstrapRule(Set<String> listeners, Set<String> principals) {
  private static final String OWN_SOFTWARE = "millrace";
  private static final Pattern OWN_CLIENT_IDS = Pattern.compile("millrace-.*|console-\\d+");

  /// The software name and the principal are known only after these requests.
  private static final Set<ApiKeys> HANDSHAKE =
      EnumSet.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

  public boolean isEmpty() {
    return listeners.isEmpty() && principals.isEmpty();
  }

  public boolean appliesTo(Caller caller) {
    return !HANDSHAKE.contains(caller.api())
        && (listeners.contains(caller.listener().value())
            || principals.contains(caller.principal().toString()))
        && !isOwnClient(caller);
  }

  public static boolean isOwnClient(Caller caller) {
    return caller.software().softwareName().equals(OWN_SOFTWARE)
        || isOwnClientId(caller.clientId());
  }

  public static boolean isOwnClientId(@Nullable String clientId) {
    return clientId != null && OWN_CLIENT_IDS.matcher(clientId).matches();
  }
}
