package io.millrace.network.request.message;

/// A handler that wraps the handlers of other APIs. [ApiDescriptor] lists those of each API. A
/// listener has only the interceptors that its node's roles and settings need.
public enum Interceptor {
  /// `ReadAdapter` serves the management API's reads.
  MANAGEMENT_READ,
  /// `ChangeAdapter` serves the management API's changes.
  MANAGEMENT_CHANGE,
  /// `DeadLetterSourceCheck` authorizes the topics that a share group would copy dead letters from.
  DEAD_LETTER_SOURCE,
  /// `ChangeInterceptor` requires consent for a destructive change, and audits it.
  REVIEW,
  /// `ChangeInterceptor` audits a change that needs no consent.
  AUDIT,
  /// `ClockCheck` rejects a commit while this node's clock may be behind.
  CLOCK_CHECK,
  /// `ClockTag` exchanges the time with another node.
  CLOCK_TAG,
  /// `TransactionRelay` passes on a request for a broker that its sender cannot reach.
  RELAY,
  /// `OffsetRecorder` saves the offsets that a request resets or deletes in the trash.
  OFFSET_TRASH
}
