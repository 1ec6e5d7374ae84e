package io.millrace.simulation.client.transaction;

import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.group.GroupMember;

/// A process that copies records as a member of a group.
///
/// @param source topic of the group
record CopyingMember(ClusterClient cluster, GroupMember member, String source)
    implements TransactionalApplication.Program {

  @Override
  public void begin() {
    cluster.awaitTopic(source, member::join);
  }

  @Override
  public boolean isDone() {
    return member.isCaughtUp();
  }

  @Override
  public String toString() {
    return member.toString();
  }
}
