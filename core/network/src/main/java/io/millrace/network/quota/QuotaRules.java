package io.millrace.network.quota;

import java.util.Map;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.jspecify.annotations.Nullable;

/// Says which quota counts for a client. Any thread.
@FunctionalInterface
interface QuotaRules {

  /// The label of a user in [Quota#sharedBy], as Kafka's metrics have it.
  String USER = "user";

  /// The label of a client id.
  String CLIENT_ID = "client-id";

  /// A quota as it counts for one client.
  ///
  /// @param sharedBy who uses it up together: all clients for whom this is equal
  /// @param limit a second: bytes, per cent of a thread, or partitions
  record Quota(Map<String, String> sharedBy, double limit) {}

  /// Null where the client has no limit.
  @Nullable Quota of(ClientQuotaType type, KafkaPrincipal principal, String clientId);
}
