package io.millrace.metadata.image;

import java.util.LinkedHashMap;
import org.apache.kafka.common.metadata.RemoveUserScramCredentialRecord;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.ScramDelta;

/// Keeps the removal of one SCRAM user from dropping others.
///
/// Kafka's `ScramDelta` (4.4.0) applies its changes in hash order. If a removal leaves a mechanism
/// without users for the moment, it drops the mechanism, with the users that the same delta adds
/// afterwards. A start replays the whole log as one delta, so it could lose every user.
public final class UsersInDelta {
  private boolean adds;
  private boolean removes;

  /// Notes a record of the next delta, for a caller that cannot reach that delta.
  ///
  /// @return whether the delta would both add and remove users, so that it must end before this
  boolean conflicts(ApiMessage record) {
    adds |= record instanceof UserScramCredentialRecord;
    removes |= record instanceof RemoveUserScramCredentialRecord;
    return adds && removes;
  }

  void clear() {
    adds = false;
    removes = false;
  }

  /// Must follow the delta's last record, and precede its `apply`.
  public static void orderRemovalsLast(MetadataDelta delta) {
    if (delta.scramDelta() instanceof ScramDelta scram) {
      scram
          .changes()
          .replaceAll((_, changes) -> {
            var ordered = new LinkedHashMap<>(changes);
            changes.forEach((user, credential) -> {
              if (credential.isEmpty()) {
                ordered.putLast(user, credential);
              }
            });
            return ordered;
          });
    }
  }
}
