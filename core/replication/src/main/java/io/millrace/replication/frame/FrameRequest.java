package io.millrace.replication.frame;

import io.millrace.peer.EncodedRequest;
import io.millrace.peer.WireTags;
import io.millrace.replication.limits.ReplicationSettings;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// A follower's requests on one stream: Fetch version 15, without a session or partitions. Each
/// carries the commands that have gathered, and acknowledges all frames processed so far.
///
/// ```
///  tagged field  int64 request number, int64 frames processed, int32 bytes per row, commands
///  command       int8 type, int32 slot, and
///    JOIN        the components of a Join, in order
///    STATUS      int64 synced offset or -1, int64 log start offset, int8 whether consumers read
///    LEAVE       int8 fallback
/// ```
///
/// The first request asks for an immediate response. Belongs to the fetcher's loop.
public final class FrameRequest implements EncodedRequest {

  /// Per stream. Further partitions stay with ordinary Fetch.
  public static final int MAX_SLOTS = 1 << 18;

  static final byte JOIN = 1;
  static final byte STATUS = 2;
  static final byte LEAVE = 3;
  static final int HEADER_BYTES = 2 * Long.BYTES + Integer.BYTES;

  private static final short VERSION = 15;
  private static final byte REPLICA_STATE_TAG = 1;
  private static final byte REPLICA_STATE_BYTES = Integer.BYTES + Long.BYTES + 1;
  private static final byte EMPTY = 1;

  /// Everything before the size of the tagged field.
  private static final int FETCH_BYTES =
      5 * Integer.BYTES + 7 + REPLICA_STATE_BYTES + ByteUtils.sizeOfUnsignedVarint(WireTags.FRAMES);

  private static final int MAX_COMMAND_BYTES = 1 + Integer.BYTES + Join.BYTES;
  private static final int INITIAL_BYTES = 4096;

  private final int brokerId;
  private final long brokerEpoch;
  private final ReplicationSettings settings;
  private ByteBuffer commands = ByteBuffer.allocate(INITIAL_BYTES);
  private long requests;
  private long frames;
  private int maxBytes;

  public FrameRequest(int brokerId, long brokerEpoch, ReplicationSettings settings) {
    this.brokerId = brokerId;
    this.brokerEpoch = brokerEpoch;
    this.settings = settings;
    this.maxBytes = settings.fetchResponseMaxBytes();
  }

  public long brokerEpoch() {
    return brokerEpoch;
  }

  public void join(int slot, Join join) {
    join.write(command(JOIN, slot));
  }

  public void status(int slot, long syncedOffset, long logStartOffset, boolean hasConsumers) {
    ByteBuffer out = command(STATUS, slot);
    out.putLong(syncedOffset).putLong(logStartOffset).put((byte) (hasConsumers ? 1 : 0));
  }

  public void leave(int slot, Fallback reason) {
    command(LEAVE, slot).put(reason.code());
  }

  private ByteBuffer command(byte type, int slot) {
    if (commands.remaining() < MAX_COMMAND_BYTES) {
      commands = ByteBuffer.allocate(2 * commands.capacity()).put(commands.flip());
    }
    return commands.put(type).putInt(slot);
  }

  public boolean hasCommands() {
    return commands.position() > 0;
  }

  /// Every row of the next frame has been appended, or its slot has left (F3).
  public void onFrameProcessed() {
    frames++;
  }

  /// Limits the records in the frames that are requested from now on.
  public void limitBytes(int bytes) {
    maxBytes = Math.min(bytes, settings.fetchResponseMaxBytes());
  }

  @Override
  public ApiKeys api() {
    return ApiKeys.FETCH;
  }

  @Override
  public short oldestVersion() {
    return VERSION;
  }

  @Override
  public short latestVersion() {
    return VERSION;
  }

  @Override
  public int bodyBytes() {
    int tagBytes = HEADER_BYTES + commands.position();
    return FETCH_BYTES + ByteUtils.sizeOfUnsignedVarint(tagBytes) + tagBytes;
  }

  @Override
  public void writeBody(ByteBuffer out) {
    int minBytes = 1;
    byte isolationLevel = 0;
    byte taggedFields = 2;
    out.putInt(requests == 0 ? 0 : settings.fetchWaitMaxMs());
    out.putInt(minBytes).putInt(maxBytes).put(isolationLevel);
    out.putInt(FetchMetadata.INVALID_SESSION_ID).putInt(FetchMetadata.FINAL_EPOCH);
    // Topics, forgotten topics and rack.
    out.put(EMPTY).put(EMPTY).put(EMPTY).put(taggedFields);
    out.put(REPLICA_STATE_TAG).put(REPLICA_STATE_BYTES);
    out.putInt(brokerId).putLong(brokerEpoch).put((byte) 0);
    ByteUtils.writeUnsignedVarint(WireTags.FRAMES, out);
    ByteUtils.writeUnsignedVarint(HEADER_BYTES + commands.position(), out);
    out.putLong(requests++).putLong(frames).putInt(settings.fetchMaxBytes());
    out.put(commands.flip());
    commands =
        commands.capacity() > INITIAL_BYTES && commands.limit() == 0
            ? ByteBuffer.allocate(INITIAL_BYTES)
            : commands.clear();
  }
}
