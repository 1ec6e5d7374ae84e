package io.millrace.toolkit.load.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/// Writes the requests of a load to one topic. Each is appended to a buffer, with its size.
public final class Requests {

  static final short FLEXIBLE_PRODUCE = 9;
  static final short FLEXIBLE_FETCH = 12;

  /// From this version, Produce and Fetch name a topic by its id.
  static final short TOPIC_IDS = 13;

  private static final short MIN_PRODUCE = 3;
  private static final short MAX_PRODUCE = 13;
  private static final short MIN_FETCH = 4;
  private static final short MAX_FETCH = 18;

  private static final int PRODUCE_TIMEOUT_MS = 30_000;
  private static final int NONE = -1;

  private final Wire wire = new Wire();
  private final int fetchBytes;
  private final int fetchWaitMs;
  private final String clientId;
  private final byte[] clientIdBytes;
  private final byte[] topicName;
  private final Uuid topicId;
  private int framePosition;

  /// @param topicId [Uuid#ZERO_UUID] if the cluster has no topic ids
  public Requests(
      String clientId, String topicName, Uuid topicId, int fetchBytes, int fetchWaitMs) {
    this.clientId = clientId;
    this.clientIdBytes = clientId.getBytes(StandardCharsets.UTF_8);
    this.topicName = topicName.getBytes(StandardCharsets.UTF_8);
    this.topicId = topicId;
    this.fetchBytes = fetchBytes;
    this.fetchWaitMs = fetchWaitMs;
  }

  /// The highest version that both sides know.
  ///
  /// @throws UnsupportedVersionException if there is none
  public short version(ApiKeys api, ApiVersionsResponseData broker) {
    boolean hasId = !topicId.equals(Uuid.ZERO_UUID);
    int min = api == ApiKeys.PRODUCE ? MIN_PRODUCE : api == ApiKeys.FETCH ? MIN_FETCH : 0;
    int max = api.latestVersion(false);
    if (api == ApiKeys.PRODUCE || api == ApiKeys.FETCH) {
      max = !hasId ? TOPIC_IDS - 1 : api == ApiKeys.PRODUCE ? MAX_PRODUCE : MAX_FETCH;
    }
    ApiVersionsResponseData.ApiVersion offered = broker.apiKeys().find(api.id);
    if (offered == null || offered.maxVersion() < min || offered.minVersion() > max) {
      throw new UnsupportedVersionException(
          "the broker supports no version of %s from %d to %d".formatted(api.name, min, max));
    }
    return (short) Math.min(max, offered.maxVersion());
  }

  /// Any request except Produce and Fetch.
  public void other(ByteBuffer out, short version, int correlationId, ApiMessage body) {
    var header = new RequestHeader(ApiKeys.forId(body.apiKey()), version, clientId, correlationId);
    ByteBuffer request =
        RequestUtils.serialize(header.data(), header.headerVersion(), body, version);
    out.putInt(request.remaining()).put(request);
  }

  /// A request with one batch.
  public void produce(
      ByteBuffer out,
      short version,
      int correlationId,
      short acks,
      int partition,
      ByteBuffer batch) {
    begin(out, ApiKeys.PRODUCE, version, version >= FLEXIBLE_PRODUCE, correlationId);
    wire.putStringLength(NONE); // transactional id
    out.putShort(acks).putInt(PRODUCE_TIMEOUT_MS);
    topic(out, version, 1);
    out.putInt(partition);
    wire.putLength(batch.remaining());
    out.put(batch);
    wire.putNoTags().putNoTags();
    end(out);
  }

  /// Call [#fetchPartition] `partitions` times, and then [#endFetch].
  public void beginFetch(
      ByteBuffer out,
      short version,
      int correlationId,
      int sessionId,
      int sessionEpoch,
      int partitions) {
    begin(out, ApiKeys.FETCH, version, version >= FLEXIBLE_FETCH, correlationId);
    if (version <= 14) {
      out.putInt(NONE); // replica id
    }
    out.putInt(fetchWaitMs).putInt(1).putInt(fetchBytes).put((byte) 0); // read_uncommitted
    if (version >= 7) {
      out.putInt(sessionId).putInt(sessionEpoch);
    }
    if (partitions == 0) {
      wire.putLength(0);
    } else {
      topic(out, version, partitions);
    }
  }

  public void fetchPartition(
      ByteBuffer out, short version, int partition, int leaderEpoch, long offset) {
    out.putInt(partition);
    if (version >= 9) {
      out.putInt(leaderEpoch);
    }
    out.putLong(offset);
    if (version >= 12) {
      out.putInt(NONE); // last fetched epoch
    }
    if (version >= 5) {
      out.putLong(NONE); // log start offset
    }
    out.putInt(fetchBytes);
    wire.putNoTags();
  }

  public void endFetch(ByteBuffer out, short version, int partitions) {
    if (partitions > 0) {
      wire.putNoTags();
    }
    if (version >= 7) {
      wire.putLength(0); // forgotten topics
    }
    if (version >= 11) {
      wire.putStringLength(0); // rack
    }
    end(out);
  }

  private void begin(
      ByteBuffer out, ApiKeys api, short version, boolean flexible, int correlationId) {
    framePosition = out.position();
    out.putInt(0).putShort(api.id).putShort(version).putInt(correlationId);
    out.putShort((short) clientIdBytes.length).put(clientIdBytes);
    wire.over(out, flexible).putNoTags();
  }

  private void topic(ByteBuffer out, short version, int partitions) {
    wire.putLength(1);
    if (version >= TOPIC_IDS) {
      out.putLong(topicId.getMostSignificantBits()).putLong(topicId.getLeastSignificantBits());
    } else {
      wire.putStringLength(topicName.length);
      out.put(topicName);
    }
    wire.putLength(partitions);
  }

  private void end(ByteBuffer out) {
    wire.putNoTags();
    out.putInt(framePosition, out.position() - framePosition - Integer.BYTES);
  }
}
