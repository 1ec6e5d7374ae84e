package io.millrace.metadata.identity;

import io.millrace.peer.WireTags;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.jspecify.annotations.Nullable;

/// The sender's state, in tagged field 10003 of Raft requests and their responses. Kafka and
/// earlier releases ignore the field. A later release may append to it.
///
/// @param voters the voter ids that the sender knows
/// @param joined see [NodeHistory#hasJoined]
/// @param behind whether the sender's log may lack records that it once acknowledged
/// @param refusal in a response, the reason why the request was not handled
/// @param plainWrites whether the sender's broker has recent writes without idempotence
public record PeerState(
    NodeProcess process,
    long uptimeMs,
    Uuid incarnation,
    CommitPoint commit,
    OffsetAndEpoch logEnd,
    List<Integer> voters,
    boolean leader,
    boolean joined,
    boolean behind,
    Refusal refusal,
    boolean plainWrites) {

  /// @param diverged the two nodes have committed different metadata
  /// @param duplicateOf the address of the running process that the requester is a copy of, or
  ///   empty
  public record Refusal(boolean diverged, String duplicateOf) {
    public static final Refusal NONE = new Refusal(false, "");
    public static final Refusal DIVERGED = new Refusal(true, "");
  }

  /// Replaces the tagged fields of the message.
  public void attachTo(ApiMessage message) {
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      out.writeInt(process.nodeId());
      write(out, process.directoryId());
      out.writeInt(process.location());
      out.writeUTF(process.address());
      out.writeLong(uptimeMs);
      write(out, incarnation);
      out.writeLong(commit.offset());
      out.writeInt(commit.epoch());
      out.writeInt(commit.checksum());
      out.writeLong(logEnd.offset());
      out.writeInt(logEnd.epoch());
      out.writeByte(voters.size());
      for (int voter : voters) {
        out.writeInt(voter);
      }
      out.writeBoolean(leader);
      out.writeBoolean(joined);
      out.writeBoolean(behind);
      out.writeBoolean(refusal.diverged());
      out.writeUTF(refusal.duplicateOf());
      out.writeBoolean(plainWrites);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    message.unknownTaggedFields().clear();
    message.unknownTaggedFields().add(new RawTaggedField(WireTags.PEER_STATE, bytes.toByteArray()));
  }

  /// Null if the message has no such field, or a malformed one.
  public static @Nullable PeerState in(ApiMessage message) {
    for (RawTaggedField field : message.unknownTaggedFields()) {
      if (field.tag() == WireTags.PEER_STATE) {
        return read(field.data());
      }
    }
    return null;
  }

  private static @Nullable PeerState read(byte[] bytes) {
    try (var in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      return new PeerState(
          new NodeProcess(in.readInt(), readUuid(in), in.readInt(), in.readUTF()),
          in.readLong(),
          readUuid(in),
          new CommitPoint(in.readLong(), in.readInt(), in.readInt()),
          new OffsetAndEpoch(in.readLong(), in.readInt()),
          readVoters(in),
          in.readBoolean(),
          in.readBoolean(),
          in.readBoolean(),
          new Refusal(in.readBoolean(), in.readUTF()),
          in.available() > 0 && in.readBoolean());
    } catch (IOException e) {
      return null;
    }
  }

  private static List<Integer> readVoters(DataInputStream in) throws IOException {
    List<Integer> voters = new ArrayList<>();
    for (int left = in.readUnsignedByte(); left > 0; left--) {
      voters.add(in.readInt());
    }
    return voters;
  }

  private static Uuid readUuid(DataInputStream in) throws IOException {
    return new Uuid(in.readLong(), in.readLong());
  }

  private static void write(DataOutputStream out, Uuid id) throws IOException {
    out.writeLong(id.getMostSignificantBits());
    out.writeLong(id.getLeastSignificantBits());
  }
}
