package io.millrace.simulation.client.group;

import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// What a member does with the partitions that it is given, whatever the group's protocol.
public interface MemberWork {

  void start();

  void stop();

  /// The partitions that it works at, in order.
  List<TopicPartition> held();

  /// Looks up the committed offsets and begins there.
  ///
  /// @param then gets NONE, or why not; NETWORK_EXCEPTION where there was no answer
  void take(Collection<TopicPartition> partitions, Membership member, Consumer<Errors> then);

  /// Commits what was done since the last commit.
  ///
  /// @param then gets NONE, or why not; NETWORK_EXCEPTION where there was no answer
  void commit(Membership member, Consumer<Errors> then);

  /// Leaves them. What was not committed will be done again by somebody.
  void giveUp(Collection<TopicPartition> partitions);

  default void giveUpAll() {
    giveUp(held());
  }

  /// Whether everything is done and committed.
  boolean isCaughtUp();

  long requests();
}
