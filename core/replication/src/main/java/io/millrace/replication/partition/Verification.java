package io.millrace.replication.partition;

import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Whether a transaction may write to a partition ([Appends#beginVerification]).
///
/// @param error why it may not
/// @param token what its coordinator must confirm first; null where it takes part already
public record Verification(Errors error, @Nullable Object token) {

  static Verification refused(Errors error) {
    return new Verification(error, null);
  }
}
