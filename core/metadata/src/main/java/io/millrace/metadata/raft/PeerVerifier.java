package io.millrace.metadata.raft;

import io.millrace.metadata.identity.ClusterIncarnation;
import io.millrace.metadata.identity.ElectionGuard;
import io.millrace.metadata.identity.IdentityException;
import io.millrace.metadata.identity.NodeHistory;
import io.millrace.metadata.identity.NodeProcess;
import io.millrace.metadata.identity.PeerState;
import io.millrace.metadata.identity.PeerState.Refusal;
import io.millrace.metadata.identity.QuorumGeneration;
import io.millrace.metadata.identity.RunningProcesses;
import io.millrace.runtime.Clock;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.VoteRequestData;
import org.apache.kafka.common.message.VoteResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.RaftClients;
import org.apache.kafka.raft.RaftMessage;
import org.apache.kafka.raft.RaftResponse;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exchanges a [PeerState] with every Raft message, and hides from the client the messages of
/// duplicate processes, of nodes with another history, and votes that [ElectionGuard] forbids. The
/// client sees these as lost, and retries.
///
/// A node stops with an [IdentityException] if a response says that it is a duplicate, or comes
/// from a leader with another history. No request stops a node. Owned by the loop `raft`.
final class PeerVerifier implements RaftQueue.Gate {
  private static final Logger LOG = LoggerFactory.getLogger(PeerVerifier.class);
  private static final long WARNING_INTERVAL_MS = 10_000;

  private final KafkaRaftClient<?> client;
  private final MetadataLog log;
  private final CommittedHistory committed;
  private final NodeHistory history;
  private final NodeProcess process;
  private final Clock clock;
  private final LongSupplier uptimeMs;
  private final RunningProcesses processes = new RunningProcesses();
  private final ElectionGuard elections = new ElectionGuard();

  /// This node, and the nodes to which a request has completed or failed.
  private final Set<Integer> contacted = new TreeSet<>();

  private final Set<Integer> peersWithPlainWrites = new TreeSet<>();
  private volatile BooleanSupplier plainWrites = () -> false;
  private long nextWarningMs = Long.MIN_VALUE;

  /// @param clock stands still while this process is paused, so that peers do not seem silent
  PeerVerifier(
      KafkaRaftClient<?> client,
      MetadataLog log,
      CommittedHistory committed,
      NodeHistory history,
      NodeProcess process,
      Clock clock,
      LongSupplier uptimeMs) {
    this.client = client;
    this.log = log;
    this.committed = committed;
    this.history = history;
    this.process = process;
    this.clock = clock;
    this.uptimeMs = uptimeMs;
    contacted.add(process.nodeId());
  }

  /// Adds this node's state to an outgoing message, unless that is a refusal and has it already.
  void attachState(ApiMessage message) {
    if (message.unknownTaggedFields().isEmpty()) {
      state(Refusal.NONE).attachTo(message);
    }
  }

  private PeerState state(Refusal refusal) {
    return new PeerState(
        process,
        uptimeMs.getAsLong(),
        history.incarnation(),
        committed.latest(),
        logEnd(),
        voterIds(),
        RaftClients.leads(client),
        history.hasJoined(),
        committed.isBehind(),
        refusal,
        plainWrites.getAsBoolean());
  }

  void reportPlainWrites(BooleanSupplier recent) {
    plainWrites = recent;
  }

  boolean hasPlainWrites(int nodeId) {
    return peersWithPlainWrites.contains(nodeId);
  }

  @Override
  public @Nullable RaftMessage admit(RaftMessage message, Consumer<RaftMessage> answer) {
    PeerState peer = PeerState.in(message.data());
    if (message instanceof RaftResponse.Inbound response) {
      contacted.add(response.source().id());
      return accepts(response.data(), peer) ? response : RaftGate.unanswered(response);
    }
    Refusal refusal = peer == null ? null : verify(peer);
    if (refusal == null
        && (!(message.data() instanceof VoteRequestData vote) || mayVote(vote, peer))) {
      return message;
    }
    ApiMessage response = RaftGate.errorResponse(message.data(), Errors.BROKER_NOT_AVAILABLE);
    if (refusal != null) {
      state(refusal).attachTo(response);
    }
    answer.accept(new RaftResponse.Outbound(message.correlationId(), response));
    return null;
  }

  /// Null if the peer is admitted; [Refusal#NONE] if it has to wait.
  private @Nullable Refusal verify(PeerState peer) {
    NodeProcess sender = peer.process();
    String name = "Node " + sender.nodeId() + " at " + sender.address();
    if (ClusterIncarnation.differ(history.incarnation(), peer.incarnation())) {
      warn(name + " is refused: it belongs to another cluster incarnation, " + peer.incarnation());
      return Refusal.DIVERGED;
    }
    if (isFormerQuorum(peer)) {
      warn(name + " is refused: it acts for the quorum from before the recovery");
      return Refusal.NONE;
    }
    if (peer.refusal().diverged() || committed.contradicts(peer.commit())) {
      warn(name + " is refused: it has committed different metadata than this node");
      return Refusal.DIVERGED;
    }
    processes.onMessage(process, uptimeMs.getAsLong(), nowMs());
    RunningProcesses.Verdict verdict = processes.onMessage(sender, peer.uptimeMs(), nowMs());
    if (verdict instanceof RunningProcesses.Duplicate(NodeProcess original)) {
      warn(name + " is refused: it is a copy of the running node at " + original.address());
      return new Refusal(false, original.address());
    }
    if (verdict instanceof RunningProcesses.Waiting) {
      return Refusal.NONE;
    }
    elections.onState(peer, nowMs());
    if (peer.plainWrites()) {
      peersWithPlainWrites.add(sender.nodeId());
    } else {
      peersWithPlainWrites.remove(sender.nodeId());
    }
    return null;
  }

  /// Other nodes of an earlier generation are admitted, so that they can fetch the snapshot.
  private boolean isFormerQuorum(PeerState peer) {
    return QuorumGeneration.of(peer.logEnd().offset())
            < QuorumGeneration.of(log.endOffset().offset())
        && (peer.leader() || peer.logEnd().epoch() >= log.lastFetchedEpoch());
  }

  private boolean accepts(ApiMessage response, @Nullable PeerState peer) {
    if (peer != null && !peer.refusal().duplicateOf().isEmpty()) {
      throw committed.hasSeenLeader()
          ? IdentityException.replaced(process, peer.refusal().duplicateOf())
          : IdentityException.duplicate(process, peer.refusal().duplicateOf());
    }
    if (peer != null && verify(peer) instanceof Refusal refusal) {
      if (refusal.diverged() && leadsThisQuorum(peer)) {
        throw ClusterIncarnation.differ(history.incarnation(), peer.incarnation())
            ? IdentityException.otherIncarnation(history.incarnation(), peer.incarnation())
            : committed.diverged();
      }
      return false;
    }
    if (response instanceof FetchResponseData fetch) {
      fetch.responses().forEach(topic -> topic.partitions().forEach(this::onFetched));
    }
    return !(response instanceof VoteResponseData vote && isGranted(vote)) || mayLead();
  }

  /// A voter that was formatted as a standalone node by mistake must not stop the others.
  private boolean leadsThisQuorum(PeerState peer) {
    return peer.leader()
        && !RaftClients.leads(client)
        && (peer.voters().size() > 1 || voterIds().size() <= 1);
  }

  private void onFetched(FetchResponseData.PartitionData partition) {
    if (partition.errorCode() == Errors.NONE.code() && partition.highWatermark() > 0) {
      committed.onLeaderCommit(partition.highWatermark());
    }
  }

  private static boolean isGranted(VoteResponseData vote) {
    for (VoteResponseData.TopicData topic : vote.topics()) {
      for (VoteResponseData.PartitionData partition : topic.partitions()) {
        if (partition.voteGranted()) {
          return true;
        }
      }
    }
    return false;
  }

  /// After a start, a candidate tries every voter first: the slowest may have the only current log.
  private boolean mayLead() {
    List<Integer> voters = voterIds();
    return (committed.hasSeenLeader() || contacted.containsAll(voters))
        && mayElect(voters, logEnd());
  }

  private boolean mayVote(VoteRequestData vote, @Nullable PeerState peer) {
    var candidate = PeerClaims.only(vote.topics(), VoteRequestData.TopicData::partitions);
    if (candidate == null) {
      return true;
    }
    var end = new OffsetAndEpoch(candidate.lastOffset(), candidate.lastOffsetEpoch());
    if (peer == null && end.offset() > 0) {
      elections.onCandidate(candidate.replicaId(), end, nowMs());
    }
    // In a dynamic quorum, the voter set is lost with the log.
    List<Integer> voters = peer == null ? voterIds() : peer.voters();
    // The client rejects a shorter log itself, and its response names the leader.
    return end.compareTo(logEnd()) < 0 || mayElect(voters, end);
  }

  private boolean mayElect(List<Integer> voters, OffsetAndEpoch candidate) {
    String objection = elections.objection(state(Refusal.NONE), voters, candidate, nowMs());
    if (objection != null && !committed.hasSeenLeader()) {
      warn(
          "This node withholds its vote: "
              + objection
              + ". See \"Restore the metadata\" in docs/operate/recovery.md");
    }
    return objection == null;
  }

  private List<Integer> voterIds() {
    return List.copyOf(new TreeSet<>(RaftClients.voterIds(client)));
  }

  private OffsetAndEpoch logEnd() {
    return new OffsetAndEpoch(log.endOffset().offset(), log.lastFetchedEpoch());
  }

  private long nowMs() {
    return clock.nanos() / 1_000_000;
  }

  private void warn(String message) {
    if (nowMs() >= nextWarningMs) {
      nextWarningMs = nowMs() + WARNING_INTERVAL_MS;
      LOG.warn("{}", message);
    }
  }
}
