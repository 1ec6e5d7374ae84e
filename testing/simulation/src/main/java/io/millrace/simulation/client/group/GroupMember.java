package io.millrace.simulation.client.group;

import io.millrace.simulation.audit.EveryRequestAnswered;
import io.millrace.simulation.audit.GroupLedger;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.CoordinatorLink;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A member of a consumer group that comes and goes. Lives on one loop; called on it.
///
/// This is what both protocols share. A *round* lasts from one join to the next, or to the member's
/// end. Answers and timers of an earlier round are dropped.
public abstract sealed class GroupMember permits ClassicMember, ConsumerMember {

  static final int REBALANCE_MS = 3_000;
  static final long REQUEST_NANOS = 3_000_000_000L;
  private static final long BEAT_NANOS = 400_000_000L;

  /// What a member works with.
  record Parts(
      ClusterClient cluster,
      CoordinatorLink coordinator,
      String group,
      String topic,
      MemberWork work,
      GroupLedger ledger) {}

  final ClusterClient cluster;
  final CoordinatorLink coordinator;
  final String group;
  final String topic;
  final MemberWork work;
  final GroupLedger ledger;
  private boolean in;
  private int round;

  GroupMember(Parts parts) {
    this.cluster = parts.cluster();
    this.coordinator = parts.coordinator();
    this.group = parts.group();
    this.topic = parts.topic();
    this.work = parts.work();
    this.ledger = parts.ledger();
  }

  /// Joins as a member that the coordinator does not know.
  abstract void joinAnew();

  abstract Membership membership();

  /// The request with which it leaves the group.
  abstract ApiMessage goodbye();

  /// Whether it holds what the group has given it.
  abstract boolean isStable();

  /// Becomes a member, and stays one until it leaves or vanishes, whatever happens.
  public final void join() {
    in = true;
    work.start();
    joinAnew();
  }

  /// Commits, says goodbye, and is gone.
  public final void leave() {
    ApiMessage goodbye = goodbye();
    work.commit(
        membership(),
        _ -> coordinator.send(ApiKeys.forId(goodbye.apiKey()), goodbye, REQUEST_NANOS, _ -> {}));
    vanish();
  }

  /// Is gone, as a killed process: nobody is told.
  public final void vanish() {
    in = false;
    endRound();
    work.stop();
  }

  public final boolean isIn() {
    return in;
  }

  /// What it reads, in order.
  public final List<TopicPartition> held() {
    return work.held();
  }

  /// Whether it has read everything that it holds, and committed it.
  public final boolean isCaughtUp() {
    return in && isStable() && work.isCaughtUp();
  }

  public final long requests() {
    return coordinator.requests() + work.requests();
  }

  final void endRound() {
    round++;
    work.giveUpAll();
  }

  /// A callback that does nothing once the present round has ended.
  final <T extends @Nullable Object> Consumer<T> inRound(Consumer<T> callback) {
    int asked = round;
    return value -> {
      if (asked == round) {
        callback.accept(value);
      }
    };
  }

  private Runnable stepInRound(Runnable step) {
    Consumer<Runnable> runner = inRound(Runnable::run);
    return () -> runner.accept(step);
  }

  /// Takes a step of this round after a back-off.
  final void retry(Runnable step) {
    cluster.later(stepInRound(step));
  }

  /// Takes a step of this round after the heartbeat interval.
  final void afterInterval(Runnable step) {
    cluster.loop().schedule(BEAT_NANOS, stepInRound(step));
  }

  /// Begins to work at partitions, unless the round ends while their offsets are looked up.
  final void take(Collection<TopicPartition> partitions, Consumer<Errors> then) {
    int asked = round;
    work.take(
        partitions,
        membership(),
        error -> {
          if (asked == round) {
            then.accept(error);
          } else {
            work.giveUpAll();
          }
        });
  }

  /// Fails the run, unless the error says that the coordinator is elsewhere.
  final void requireCoordinatorGone(String what, Errors error) {
    if (!coordinator.isGone(error)) {
      throw EveryRequestAnswered.refused(cluster.name(), what + " " + error);
    }
  }

  /// As in Kafka, a group without members and offsets is deleted at the next retention check.
  final boolean isExpired(Errors error) {
    return error == Errors.GROUP_ID_NOT_FOUND && ledger.commits() == 0;
  }
}
