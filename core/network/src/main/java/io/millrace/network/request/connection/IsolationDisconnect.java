package io.millrace.network.request.connection;

import io.millrace.network.request.message.ApiDescriptor;
import io.millrace.network.request.message.Traffic;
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

  /// Connections that share these values may belong to one client.
  record Client(InetAddress address, @Nullable String clientId) {}

  /// One pass over all connections.
  ///
  /// @param stillNeeded checked when an idle connection receives its next request
  /// @param members the clients whose group coordinator is this broker
  record Round(BooleanSupplier stillNeeded, boolean fenced, long isolatedMs, Set<Client> members) {
    private boolean closesMembers() {
      return fenced || isolatedMs >= GROUP_MEMBER_DELAY_MS;
    }
  }

  /// The most harmful kind that this connection has carried.
  private Traffic traffic = Traffic.UNKNOWN;

  private @Nullable BooleanSupplier closeOnReceive;

  IsolationDisconnect() {}

  void onRequest(ApiKeys api) {
    onTraffic(ApiDescriptor.of(api).traffic());
  }

  /// For the handlers of Produce and Fetch, whose bodies decide.
  void onTraffic(Traffic seen) {
    if (seen.compareTo(traffic) > 0) {
      traffic = seen;
      closeOnReceive = null;
    }
  }

  boolean isGroupMember() {
    return traffic == Traffic.GROUP_MEMBER;
  }

  /// Has the connection closed at its next request, if that is harmless and still needed then.
  ///
  /// @return whether it should be closed now
  boolean tryRequest(Round round, Client client, boolean hasRequests) {
    boolean harmless = isHarmless(round, client, hasRequests);
    if (harmless) {
      closeOnReceive = round.stillNeeded;
    }
    return harmless && hasRequests;
  }

  private boolean isHarmless(Round round, Client client, boolean hasRequests) {
    return switch (traffic) {
      // After a failed commit, a member needs its other connection to find this coordinator.
      case IDEMPOTENT -> round.closesMembers() || !round.members.contains(client);
      case GROUP_MEMBER -> round.closesMembers();
      case SHARE_SESSION -> round.fenced;
      case ADMIN_CHANGES -> round.fenced && !hasRequests;
      case UNKNOWN, PLAIN_WRITES, EXEMPT -> false;
    };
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
