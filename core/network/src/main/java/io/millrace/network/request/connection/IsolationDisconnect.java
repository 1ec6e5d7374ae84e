package io.millrace.network.request.connection;

import io.millrace.network.request.message.ApiDescriptor;
import java.net.InetAddress;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// Decides whether a broker that has lost its cluster may close a connection, so that the client
/// looks for another broker. The broker may still be the leader, so the client's retries must be
/// harmless. Belongs to the connection's loop.
public final class IsolationDisconnect {
  /// Longer than an ordinary pause of the other nodes. If they have a new coordinator instead, the
  /// member still reaches it within the default `session.timeout.ms` of 45 s.
  private static final long GROUP_MEMBER_DELAY_MS = 30_000;

  /// What a connection has carried. The last one that applies counts.
  public enum Traffic {
    /// Only handshakes and queries. The next request could be a write with `acks=0`.
    UNKNOWN,
    /// Requests whose repetition has no further effect.
    IDEMPOTENT,
    /// The requests of a group member. Clients do not retry LeaveGroup, and omit it while they have
    /// no coordinator, so a disconnect can cost the group a session timeout.
    GROUP_MEMBER,
    /// The requests of a share session, whose locks a disconnect releases.
    SHARE_SESSION,
    /// Administrative changes. A retry can fail because the first attempt has succeeded.
    ADMIN_CHANGES,
    /// Writes without sequence numbers, which a retry stores again.
    PLAIN_WRITES,
    /// Writes with `acks=0`, which nobody retries, or the fetches of a follower.
    EXEMPT
  }

  /// Connections that share these values may belong to one client.
  record Client(InetAddress address, @Nullable String clientId) {}

  /// One pass over all connections.
  ///
  /// @param stillNeeded checked when an idle connection receives its next request
  /// @param members the clients whose group coordinator is this broker
  record Round(BooleanSupplier stillNeeded, boolean fenced, long isolatedMs, Set<Client> members) {}

  private Traffic traffic = Traffic.UNKNOWN;
  private @Nullable BooleanSupplier closeOnReceive;

  IsolationDisconnect() {}

  void onRequest(ApiKeys api) {
    onTraffic(trafficOf(api));
  }

  /// For the handlers of Produce and Fetch, whose bodies decide.
  void onTraffic(Traffic seen) {
    if (seen.compareTo(traffic) > 0) {
      traffic = seen;
      closeOnReceive = null;
    }
  }

  private static Traffic trafficOf(ApiKeys api) {
    return switch (api) {
      case PRODUCE,
          API_VERSIONS,
          SASL_HANDSHAKE,
          SASL_AUTHENTICATE,
          GET_TELEMETRY_SUBSCRIPTIONS,
          PUSH_TELEMETRY ->
          Traffic.UNKNOWN;
      case FETCH,
          FIND_COORDINATOR,
          OFFSET_COMMIT,
          INIT_PRODUCER_ID,
          ADD_PARTITIONS_TO_TXN,
          ADD_OFFSETS_TO_TXN,
          TXN_OFFSET_COMMIT,
          END_TXN,
          WRITE_TXN_MARKERS ->
          Traffic.IDEMPOTENT;
      case JOIN_GROUP,
          SYNC_GROUP,
          HEARTBEAT,
          LEAVE_GROUP,
          CONSUMER_GROUP_HEARTBEAT,
          SHARE_GROUP_HEARTBEAT,
          STREAMS_GROUP_HEARTBEAT ->
          Traffic.GROUP_MEMBER;
      case SHARE_FETCH, SHARE_ACKNOWLEDGE -> Traffic.SHARE_SESSION;
      default -> ApiDescriptor.of(api).readOnly() ? Traffic.UNKNOWN : Traffic.ADMIN_CHANGES;
    };
  }

  boolean isGroupMember() {
    return traffic == Traffic.GROUP_MEMBER;
  }

  /// Has the connection closed at its next request, if that is harmless and still needed then.
  ///
  /// @return whether it should be closed now
  boolean tryRequest(Round round, Client client, boolean hasRequests) {
    boolean closesMembers = round.fenced || round.isolatedMs >= GROUP_MEMBER_DELAY_MS;
    boolean harmless =
        switch (traffic) {
          // After a failed commit, a member needs its other connection to find this coordinator.
          case IDEMPOTENT -> closesMembers || !round.members.contains(client);
          case GROUP_MEMBER -> closesMembers;
          case SHARE_SESSION -> round.fenced;
          case ADMIN_CHANGES -> round.fenced && !hasRequests;
          case UNKNOWN, PLAIN_WRITES, EXEMPT -> false;
        };
    if (harmless) {
      closeOnReceive = round.stillNeeded;
    }
    return harmless && hasRequests;
  }

  boolean closesOnReceive() {
    return closeOnReceive != null && closeOnReceive.getAsBoolean();
  }

  /// The isolated broker has responded to a write with an error. A producer without idempotence is
  /// disconnected only if it has the responses to everything that was appended.
  boolean closesOnFailedWrite(boolean hasRequests) {
    return traffic == Traffic.IDEMPOTENT || (traffic != Traffic.EXEMPT && !hasRequests);
  }
}
