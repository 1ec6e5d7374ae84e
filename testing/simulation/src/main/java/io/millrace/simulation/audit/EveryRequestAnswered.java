package io.millrace.simulation.audit;

import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Every request gets exactly one answer: from a node that serves and can be reached, within the
/// time that the request may wait, and on the connection that it came on.
///
/// A node answers one request after the other, so a request's time begins when the one before it is
/// answered. While there are faults, a request whose answer depends on other nodes (a coordinator's
/// writes, what is forwarded to the controller) may take longer than clients wait; once the cluster
/// is healed nothing may.
public final class EveryRequestAnswered {

  /// What all else takes: the way there and back over a slow link, a clock that drifts.
  private static final long SLACK_NANOS = 900_000_000L;

  private static final long NANOS_PER_MS = 1_000_000L;

  private static final Set<ApiKeys> CHANGES =
      EnumSet.of(
          ApiKeys.CREATE_TOPICS,
          ApiKeys.DELETE_TOPICS,
          ApiKeys.CREATE_PARTITIONS,
          ApiKeys.INCREMENTAL_ALTER_CONFIGS,
          ApiKeys.ALTER_PARTITION_REASSIGNMENTS);

  /// What the world knows of its nodes.
  @FunctionalInterface
  public interface Reach {
    /// Whether the node has served since that moment, and nothing was done to it or to its links to
    /// the clients that an answer may be late or lost for.
    ///
    /// @param sinceNanos virtual time
    boolean isSound(String host, long sinceNanos);

    /// How far the node's clock is behind the world's. Only changes of it have a meaning.
    default long clockLagNanos(String host) {
      return 0;
    }

    /// Whether the node has lacked metadata updates at some time since that moment. Only then may
    /// it disconnect clients.
    default boolean mayBeIsolated(String host, long sinceNanos) {
      return false;
    }

    /// Whether a fault at any node may have delayed heartbeats or replication at that moment.
    default boolean mayLackLease(long nanos) {
      return false;
    }

    /// Whether nothing happens to any node or link, as far as the run knows.
    default boolean isCalm() {
      return false;
    }
  }

  private final LongSupplier nanos;
  private final Reach reach;
  private final long[] requests = new long[ApiKeys.values().length];
  private long healedNanos = Long.MAX_VALUE;

  /// @param nanos the world's virtual time
  public EveryRequestAnswered(LongSupplier nanos, Reach reach) {
    this.nanos = nanos;
    this.reach = reach;
  }

  /// An answer that the client neither may ask for again nor knows how to go on from.
  ///
  /// @param answer an error with what was asked, or all of the answer
  public static InvariantBroken refused(String client, Object answer) {
    return new InvariantBroken(EveryRequestAnswered.class, client + " was refused: " + answer);
  }

  /// @param missing what the request asked for, and its answer leaves out
  public static InvariantBroken incomplete(String api, Object missing) {
    return new InvariantBroken(
        EveryRequestAnswered.class, "an answer to " + api + " leaves " + missing + " out");
  }

  /// Judges nobody, for runs that measure.
  public static EveryRequestAnswered unjudged() {
    return new EveryRequestAnswered(() -> 0, (_, _) -> false);
  }

  /// How many requests of these kinds clients have tried to send.
  public long requests(ApiKeys... apis) {
    return Stream.of(apis).mapToLong(api -> requests[api.ordinal()]).sum();
  }

  /// From now on the cluster is whole, and nothing will be done to it.
  public void healed() {
    healedNanos = nanos.getAsLong();
  }

  /// A connection to a node, as long as it is whole.
  ///
  /// @param interruptions how often the client was frozen, or woke up: what it had asked before, it
  ///   cannot judge
  public Conversation with(String client, String host, IntSupplier interruptions) {
    return new Conversation(client, host, interruptions);
  }

  /// How long the request may wait; [Long#MAX_VALUE] while other nodes decide that.
  private long allowedNanos(Asked asked) {
    return asked.sentNanos >= healedNanos || isAnsweredAlone(asked)
        ? patienceMs(asked.request) * NANOS_PER_MS
        : Long.MAX_VALUE;
  }

  /// Whether the node needs no other one to answer, be it with an error.
  private static boolean isAnsweredAlone(Asked asked) {
    return switch (asked.api) {
      // The transaction's coordinator is asked first whether the partition takes part.
      case PRODUCE -> ((ProduceRequestData) asked.request).transactionalId() == null;
      case FETCH, DELETE_RECORDS, METADATA, LIST_OFFSETS, DESCRIBE_CONFIGS -> true;
      default -> false;
    };
  }

  /// How long the request lets the node wait for something to happen.
  private static long patienceMs(ApiMessage request) {
    return switch (request) {
      case ProduceRequestData produce -> produce.timeoutMs();
      case FetchRequestData fetch -> fetch.maxWaitMs();
      case DeleteRecordsRequestData deletion -> deletion.timeoutMs();
      case AddRaftVoterRequestData voter -> voter.timeoutMs();
      case JoinGroupRequestData join -> join.rebalanceTimeoutMs();
      default -> 0;
    };
  }

  private record Asked(ApiKeys api, ApiMessage request, long sentNanos, int interruptions) {}

  /// What was asked on one connection and is not answered yet.
  public final class Conversation {

    private final String client;
    private final String host;
    private final IntSupplier interruptions;
    private final ArrayDeque<Asked> open = new ArrayDeque<>();
    private long calledNanos;
    private long lastAnswerNanos;
    private boolean mayBeClosed;

    /// The responses that are due before the node refuses an invalid request, or -1 without one.
    private int dueBeforeClose = -1;

    /// The lag of the node's clock at its last answer, if that had a throttle time.
    private OptionalLong throttledAtLagNanos = OptionalLong.empty();

    private Conversation(String client, String host, IntSupplier interruptions) {
      this.client = client;
      this.host = host;
      this.interruptions = interruptions;
    }

    public void count(ApiKeys api) {
      requests[api.ordinal()]++;
    }

    /// The client begins to connect. By the time that it knows of the connection, the process that
    /// has accepted it may be gone, and another one serve.
    public void called() {
      calledNanos = nanos.getAsLong();
      mayBeClosed = false;
      dueBeforeClose = -1;
      throttledAtLagNanos = OptionalLong.empty();
    }

    /// What is never answered (acks=0) was sent: a node that refuses it can only hang up.
    public void sentUnanswered() {
      mayBeClosed = true;
    }

    /// An invalid request was sent behind the open ones, which must still get their responses.
    public void sentInvalid() {
      if (dueBeforeClose < 0) {
        dueBeforeClose = open.size();
      }
    }

    /// The request is on its way.
    public void sent(ApiKeys api, ApiMessage request) {
      // Bytes that reach a closed socket reset it, which can destroy the last responses.
      mayBeClosed |= dueBeforeClose >= 0;
      open.add(new Asked(api, request, nanos.getAsLong(), interruptions.getAsInt()));
    }

    /// The first of those that were open has its answer.
    ///
    /// @return for how many nanoseconds it was that request's turn
    public long answered() {
      Asked asked = open.remove();
      if (dueBeforeClose > 0) {
        dueBeforeClose--;
      }
      long waited = waitedNanos(asked);
      lastAnswerNanos = nanos.getAsLong();
      throttledAtLagNanos = OptionalLong.empty();
      if (asked.api == ApiKeys.PRODUCE && isAnsweredAlone(asked) && reach.isCalm()) {
        AnsweredSoon.produced(host, client, waited);
      }
      return waited;
    }

    /// A node counts a throttle time by its own clock, which may be slow.
    private long waitedNanos(Asked asked) {
      long turnNanos = lastAnswerNanos;
      if (throttledAtLagNanos.isPresent()) {
        turnNanos += Math.max(0, reach.clockLagNanos(host) - throttledAtLagNanos.getAsLong());
      }
      return nanos.getAsLong() - Math.max(asked.sentNanos, turnNanos);
    }

    /// The node has told the client to send nothing before, and reads nothing until then.
    public void throttled(long untilNanos) {
      lastAnswerNanos = Math.max(lastAnswerNanos, untilNanos);
      throttledAtLagNanos = OptionalLong.of(reach.clockLagNanos(host));
    }

    /// The client waits no longer, and ends the connection.
    public void givenUp() {
      Asked first = open.peek();
      if (first != null) {
        long waited = waitedNanos(first);
        long allowed = allowedNanos(first);
        if (allowed != Long.MAX_VALUE && waited >= allowed + SLACK_NANOS && !mayAwaitLease(first)) {
          judge(first, first.sentNanos, "has not answered for " + waited / NANOS_PER_MS + " ms");
        }
      }
      open.clear();
      // What the client sends before it is told of the end goes nowhere.
      mayBeClosed = true;
    }

    /// An `acks=1` write has no timeout, and waits for followers while its leader lacks the lease.
    private boolean mayAwaitLease(Asked asked) {
      return asked.request instanceof ProduceRequestData produce
          && produce.acks() == 1
          && reach.mayLackLease(asked.sentNanos);
    }

    /// The connection has ended. Where the client has not ended it, its node has, unless anything
    /// happened to the node or the connection since that was there.
    ///
    /// @return whether an isolated node has closed it, and no fault
    public boolean closed() {
      Asked first = open.peek();
      open.clear();
      if (first == null || mayBeClosed || dueBeforeClose == 0) {
        return false;
      }
      if (!isUndisturbed(first, calledNanos)) {
        return false;
      }
      if (isChangeInProgress(first) || !reach.mayBeIsolated(host, first.sentNanos - SLACK_NANOS)) {
        judge(first, calledNanos, "has closed the connection instead of answering");
      }
      return true;
    }

    /// The retry of such a request can fail because the first attempt has succeeded. An isolated
    /// node may close the connection only when the request arrives.
    private boolean isChangeInProgress(Asked asked) {
      return CHANGES.contains(asked.api) && waitedNanos(asked) > SLACK_NANOS;
    }

    private boolean isUndisturbed(Asked first, long sinceNanos) {
      return first.interruptions == interruptions.getAsInt() && reach.isSound(host, sinceNanos);
    }

    private void judge(Asked first, long soundSinceNanos, String what) {
      if (isUndisturbed(first, soundSinceNanos)) {
        throw new InvariantBroken(
            EveryRequestAnswered.class,
            String.format("%s %s %s: %s %s", host, what, client, first.api, first.request));
      }
    }
  }
}
