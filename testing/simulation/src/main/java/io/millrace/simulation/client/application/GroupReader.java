package io.millrace.simulation.client.application;

import static io.millrace.simulation.program.Step.MS;

import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.group.GroupMember;
import io.millrace.simulation.client.group.GroupOffsets;
import io.millrace.simulation.client.group.Membership;
import io.millrace.simulation.client.transaction.Poll;
import io.millrace.simulation.model.ClientHistory;
import io.millrace.simulation.model.GroupsKeepCommits;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Variant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/// Reads with `read_committed`, from the committed offsets of the group of its name: one partition
/// on its own, or the assigned ones as a member.
abstract class GroupReader extends Application implements GroupMember.Listener {
  interface Processor {
    /// Processes the values, commits the offset, and then runs `done`.
    void process(List<String> values, long nextOffset, Runnable done);
  }

  /// A partition from its assignment to its revocation.
  static final class Claim {
    final TopicPartition partition;
    final int generation;
    final CoordinatorLink coordinator;

    /// As of the last heartbeat that confirmed the claim.
    Membership member;

    boolean revoked;

    /// When the last fetch was sent.
    long polledNanos;

    Claim(TopicPartition partition, Membership member, CoordinatorLink coordinator) {
      this.partition = partition;
      this.generation = member.generation();
      this.member = member;
      this.coordinator = coordinator;
    }
  }

  final GroupsKeepCommits commits;
  private final Map<Integer, Claim> claims = new TreeMap<>();
  private final List<Claim> processing = new ArrayList<>();

  /// Null unless the process runs as a member.
  @Nullable GroupMember member;

  GroupReader(Program.Client client, int index, ClientSoftware software, Context context) {
    super(client, index, software, context);
    this.commits = context.model().commits(context.cluster(), client);
  }

  /// Prepares for the partition, and calls [#consume].
  abstract void begin(Claim claim);

  @Override
  void run() {
    if (client.variant().hasMembers()) {
      int sessionMs = (int) Math.max(3_000, 18 * context.maxPauseNanos() / MS);
      member =
          new GroupMember(
              connect(), name, topic, client.variant() == Variant.CLASSIC_GROUP, sessionMs, this);
      member.join();
    } else {
      begin(soleClaim(new CoordinatorLink(cluster, name)));
    }
  }

  final Claim soleClaim(CoordinatorLink coordinator) {
    return new Claim(new TopicPartition(topic, kind().input()), GroupOffsets.NOBODY, coordinator);
  }

  @Override
  final void onExit() {
    member = null;
    claims.clear();
    processing.clear();
  }

  @Override
  final void leave(Runnable exit) {
    if (member == null) {
      exit.run();
    } else {
      member.leave(exit);
    }
  }

  @Override
  public final void onAssignment(Membership now, Set<Integer> partitions) {
    onProgress();
    claims.forEach((index, claim) -> claim.revoked = !partitions.contains(index));
    claims.values().removeIf(claim -> claim.revoked);
    for (int index : partitions) {
      var partition = new TopicPartition(topic, index);
      commits.onAssigned(now.id(), now.generation(), partition);
      if (claims.get(index) instanceof Claim claim) {
        claim.member = now;
      } else {
        var claim = new Claim(partition, now, Objects.requireNonNull(member).coordinator());
        claims.put(index, claim);
        begin(claim);
      }
    }
  }

  @Override
  public final boolean isRevoking() {
    return processing.stream().anyMatch(claim -> claim.revoked);
  }

  /// Ends the work on the partition, and the process too unless the partition was revoked.
  final void fail(Claim claim) {
    processing.remove(claim);
    if (!claim.revoked) {
      restart();
    }
  }

  /// A member retries. Any other reader restarts, and so looks up its offset again.
  private void retry(Claim claim, Runnable step) {
    if (member == null || claim.revoked || mayHaveRewound(claim.partition)) {
      fail(claim);
    } else {
      cluster.refresh(List.of(topic), _ -> cluster.later(step));
    }
  }

  final GroupOffsets offsets(Claim claim) {
    return new GroupOffsets(cluster, claim.coordinator, name, topic);
  }

  final void consume(Claim claim, Processor processor) {
    int index = claim.partition.partition();
    long committed = commits.committed(claim.partition);
    offsets(claim)
        .fetch(
            List.of(index),
            claim.member,
            (error, found) -> {
              if (error != Errors.NONE) {
                if (member != null) {
                  member.isTransient(error);
                }
                retry(claim, () -> consume(claim, processor));
                return;
              }
              long offset = found.getOrDefault(index, -1L);
              // Without a membership, the response may be that of a former coordinator.
              if (member != null && !claim.revoked) {
                commits.onFound(claim.generation, claim.partition, offset, committed);
              }
              if (offset < 0 && member != null && commits.resetsToLatest(claim.partition)) {
                resetToLatest(claim, processor);
              } else {
                poll(claim, Math.max(0, offset), processor);
              }
            });
  }

  private void resetToLatest(Claim claim, Processor processor) {
    TopicPartition input = claim.partition;
    int leader = cluster.leader(input);
    if (leader < 0) {
      retry(claim, () -> consume(claim, processor));
      return;
    }
    cluster
        .at(leader, input)
        .offset(
            cluster.leaderEpoch(input),
            ListOffsetsRequest.LATEST_TIMESTAMP,
            IsolationLevel.READ_COMMITTED,
            found -> {
              if (claim.revoked || found.offset() < 0) {
                retry(claim, () -> consume(claim, processor));
              } else {
                commits.onReset(input, found.offset());
                poll(claim, found.offset(), processor);
              }
            });
  }

  private void poll(Claim claim, long offset, Processor processor) {
    TopicPartition input = claim.partition;
    int leader = cluster.leader(input);
    if (claim.revoked || leader < 0) {
      retry(claim, () -> poll(claim, offset, processor));
      return;
    }
    claim.polledNanos = context.model().nanos.getAsLong();
    var request =
        Requests.fetch(cluster, input, offset, 64 << 10, 200, IsolationLevel.READ_COMMITTED);
    cluster
        .at(leader, input)
        .fetch(
            request,
            data -> {
              var poll = new Poll(input, offset, data);
              if (data.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
                findStart(
                    leader,
                    input,
                    start ->
                        pause(() -> {
                          if (start < 0) {
                            retry(claim, () -> poll(claim, offset, processor));
                          } else {
                            poll(claim, start, processor);
                          }
                        }));
              } else if (claim.revoked
                  || data.errorCode() != Errors.NONE.code()
                  || !poll.isSound(name, context.explanations().mayBeCorrupt())) {
                retry(claim, () -> poll(claim, offset, processor));
              } else {
                deliver(claim, poll, processor);
              }
            });
  }

  private void deliver(Claim claim, Poll poll, Processor processor) {
    List<String> values = new ArrayList<>();
    for (Record record : poll.committedRecords()) {
      values.add(ClientHistory.valueOf(record));
      reads.onRead(claim.partition, record.offset(), values.getLast());
      history.delivered(client, context.cluster(), values.getLast());
    }
    Runnable next =
        () -> {
          processing.remove(claim);
          // A group commits for several partitions, so it does so less often.
          long delayNanos = member == null ? 0 : 2 * context.maxPauseNanos();
          cluster
              .loop()
              .schedule(delayNanos, () -> pause(() -> poll(claim, poll.next(), processor)));
        };
    if (values.isEmpty()) {
      next.run();
    } else {
      processing.add(claim);
      processor.process(values, poll.next(), next);
    }
  }
}
