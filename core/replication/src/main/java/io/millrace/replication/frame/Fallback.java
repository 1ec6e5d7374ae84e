package io.millrace.replication.frame;

/// Why a partition returns to ordinary Fetch. The ordinal is sent, so new reasons go at the end.
public enum Fallback {
  NONE,
  /// A reason of a later release.
  UNKNOWN,
  /// The replica has another role or leader epoch, or is gone.
  ROLE_CHANGED,
  NOT_IN_SYNC,
  /// The logs do not continue each other.
  LOG_MISMATCH,
  THROTTLED,
  /// The disk is slow, full or failing, or the log is corrupt or has moved.
  STORAGE,
  /// The follower has joined again, or sent an ordinary fetch.
  SUPERSEDED,
  DISCONNECTED;

  private static final Fallback[] ALL = values();

  byte code() {
    return (byte) ordinal();
  }

  static Fallback forCode(byte code) {
    return code >= 0 && code < ALL.length ? ALL[code] : UNKNOWN;
  }
}
