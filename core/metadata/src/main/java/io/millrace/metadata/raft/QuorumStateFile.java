package io.millrace.metadata.raft;

import static io.millrace.metadata.json.PlainJson.JSON;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFullException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.raft.ElectionState;
import org.apache.kafka.raft.QuorumStateStore;
import org.apache.kafka.raft.generated.QuorumStateData;
import org.apache.kafka.raft.generated.QuorumStateDataJsonConverter;
import org.apache.kafka.server.common.KRaftVersion;
import org.jspecify.annotations.Nullable;

/// The file `quorum-state`: this voter's epoch and vote, as one line of JSON in the format of
/// Kafka's `FileQuorumStateStore`. Replaced durably before any vote leaves the node. Used on the
/// loop `raft`.
public final class QuorumStateFile implements QuorumStateStore {

  /// Its name, in the folder of the metadata log.
  public static final String NAME = "quorum-state";

  private static final String VERSION = "data_version";
  private static final short HIGHEST_VERSION = 1;

  private final Disk disk;
  private final Path file;
  private final Reserve reserve;
  private boolean polling;
  private @Nullable ObjectNode deferred;
  private @Nullable ObjectNode written;

  /// What a full disk has for a vote.
  @FunctionalInterface
  interface Reserve {
    /// Makes room.
    ///
    /// @return whether there was any to make
    boolean spend() throws IOException;
  }

  QuorumStateFile(Disk disk, Path directory, Reserve reserve) {
    this.disk = disk;
    this.file = directory.resolve(NAME);
    this.reserve = reserve;
  }

  /// What the file says, but a vote for one who lost: with the winner known it has done its
  /// service, for who knows a leader votes for nobody else in that epoch.
  ///
  /// Kafka's client looks at the vote first: who had voted for itself stood again after a restart,
  /// in an epoch whose records it had from the winner (4.4.0: `QuorumState.initialize`). Its peers
  /// call that an invalid request.
  @Override
  public Optional<ElectionState> readElectionState() {
    try {
      return read(disk, file, QuorumStateFile::withoutLostVote);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// What a node's `quorum-state` says; empty where there is none. Blocks.
  ///
  /// @param file of any node that is stopped, or of this one
  /// @throws IOException when it cannot be read or understood, with the file's name
  public static Optional<ElectionState> read(Disk disk, Path file) throws IOException {
    return read(disk, file, UnaryOperator.identity());
  }

  private static QuorumStateData withoutLostVote(QuorumStateData state) {
    boolean lost = state.leaderId() >= 0 && state.votedId() != state.leaderId();
    return lost ? state.setVotedId(-1).setVotedDirectoryId(Uuid.ZERO_UUID) : state;
  }

  private static Optional<ElectionState> read(
      Disk disk, Path file, UnaryOperator<QuorumStateData> view) throws IOException {
    if (!disk.exists(file)) {
      return Optional.empty();
    }
    try {
      JsonNode state =
          JSON.reader(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).readTree(disk.read(file));
      JsonNode version = state.get(VERSION);
      if (version == null) {
        throw new IOException("no " + VERSION);
      }
      short dataVersion = version.shortValue();
      if (dataVersion < 0 || dataVersion > HIGHEST_VERSION) {
        throw new IOException(
            VERSION + " " + dataVersion + " is not among the known 0 to " + HIGHEST_VERSION);
      }
      QuorumStateData data = QuorumStateDataJsonConverter.read(state, dataVersion);
      return Optional.of(ElectionState.fromQuorumStateData(view.apply(data)));
    } catch (IOException | RuntimeException e) {
      // The generated reader reports a field that is missing or of another type unchecked.
      throw new IOException("cannot read the vote in " + file + ": " + e.getMessage(), e);
    }
  }

  @Override
  public void writeElectionState(ElectionState latest, KRaftVersion kraftVersion) {
    short version = kraftVersion.quorumStateVersion();
    ObjectNode state =
        (ObjectNode) QuorumStateDataJsonConverter.write(latest.toQuorumStateData(version), version);
    state.put(VERSION, version);
    deferred = state;
    if (!polling || latest.hasLeader() || latest.hasVoted()) {
      writeDeferred();
    }
  }

  /// Runs a poll of the client. A voter enters a new epoch and votes in the same poll, and an epoch
  /// without a vote or a leader promises nothing. So that state is written at the end of the poll,
  /// unless the vote has replaced it, which saves each election two syncs.
  void during(Runnable poll) {
    polling = true;
    try {
      poll.run();
    } finally {
      polling = false;
    }
    writeDeferred();
  }

  private void writeDeferred() {
    ObjectNode state = deferred;
    deferred = null;
    try {
      // A voter that begins a pre-vote keeps its epoch, leader and vote.
      if (state != null && !state.equals(written)) {
        written = null;
        write(JSON.writeValueAsBytes(state));
        written = state;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void write(byte[] state) throws IOException {
    try {
      disk.replace(file, state);
    } catch (DiskFullException e) {
      if (!reserve.spend()) {
        throw e;
      }
      write(state);
    }
  }

  @Override
  public Path path() {
    return file;
  }

  @Override
  public void clear() {
    written = null;
    try {
      disk.delete(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
