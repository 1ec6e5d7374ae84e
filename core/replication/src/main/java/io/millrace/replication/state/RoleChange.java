package io.millrace.replication.state;

import org.apache.kafka.common.TopicPartition;

/// A replica on this broker begins or ends to lead or to follow.
///
/// @param from what the replica was: `leader`, `follower of broker 1`, `idle`
/// @param to what it is now
/// @param epoch the leader epoch of the metadata that it follows now
/// @param offset the end of its log at that moment
public record RoleChange(
    TopicPartition partition, String from, String to, int epoch, long offset, String reason) {

  @Override
  public String toString() {
    return partition
        + ": "
        + from
        + " becomes "
        + to
        + " in epoch "
        + epoch
        + " at offset "
        + offset
        + ", "
        + reason;
  }
}
