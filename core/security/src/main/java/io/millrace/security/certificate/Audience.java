package io.millrace.security.certificate;

/// Who presents certificates to a listener. That decides whether the revocations that links have
/// copied apply there.
public enum Audience {
  /// They apply.
  CLIENTS,
  /// They do not.
  NODES,
  /// They apply unless the principal may act as a node.
  BOTH
}
