package io.millrace.network.request.message;

/// What a request risks if its connection is closed. The later values are the more harmful ones.
public enum Traffic {
  /// Handshakes and queries. The connection's next request could be a write with `acks=0`.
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
