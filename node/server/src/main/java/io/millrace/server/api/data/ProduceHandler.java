package io.millrace.server.api.data;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.append.BatchOpening;
import io.millrace.log.append.InlineValidator;
import io.millrace.log.config.LogConfig;
import io.millrace.log.format.BatchHeader;
import io.millrace.network.request.connection.WireConnection;
import io.millrace.network.request.connection.WireHandler;
import io.millrace.network.request.connection.WireHeader;
import io.millrace.network.request.wire.WireReader;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.partition.AppendResult;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.Mailbox;
import io.millrace.runtime.Workers;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import io.millrace.server.api.data.ConnectionProduces.LoopState;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Produce, versions 3 to 13: each partition's batch goes from the receive buffer to the log, with
/// its offsets set in place, before the next field is read.
///
/// A request that turns out malformed half-way may have stored what stood before: its connection is
/// closed without a response, and for the client everything it contained is in doubt, as with any
/// broken connection.
public final class ProduceHandler implements WireHandler {

  static final short FIRST_FLEXIBLE_VERSION = 9;
  static final short FIRST_TOPIC_ID_VERSION = 13;
  private static final short FIRST_ZSTD_VERSION = 7;

  /// Kafka's own admin client may write to internal topics (AdminUtils.ADMIN_CLIENT_ID).
  private static final String ADMIN_CLIENT_ID = "__admin_client";

  private static final int CODEC_MASK = 0x07;
  private static final int ATTRIBUTES_OFFSET = 21;
  private static final int LENGTH_OFFSET = 8;
  private static final int LENGTH_OVERHEAD = 12;
  private static final int MAGIC_OFFSET = 16;
  private static final int MAX_TIMESTAMP_OFFSET = 35;

  private final ClusterTopics topics;
  private final Authorization authorization;
  private final ProduceVerification verification;
  private final ProduceOpenings openings;
  private final Map<Mailbox, LoopState> loops = new ConcurrentHashMap<>();

  /// @param verification for requests with a transactional id
  /// @param workers for batches that take long to open
  public ProduceHandler(
      ClusterTopics topics,
      Authorization authorization,
      ProduceVerification verification,
      Workers workers) {
    this.topics = topics;
    this.authorization = authorization;
    this.verification = verification;
    this.openings = new ProduceOpenings(workers);
  }

  @Override
  public void handle(WireConnection connection, WireHeader header, WireReader in) {
    short version = header.version();
    boolean flexible = version >= FIRST_FLEXIBLE_VERSION;
    String transactionalId = in.nullableString(flexible);
    short acks = in.int16();
    int timeoutMs = in.int32();
    ConnectionData data = ConnectionData.of(connection);
    data.validator().beginTurn();
    ProduceProgress progress = data.progress();
    if (transactionalId != null && progress.isNew()) {
      if (!mayWrite(header.caller(), transactionalId)) {
        progress.verified(ProduceRefusals.UNAUTHORIZED);
      } else if (verification.begin(connection, progress, transactionalId, version, topics, in)) {
        return;
      }
    }
    ConnectionProduces produces = produces(connection, data);
    PendingProduce response =
        progress.takeBegun() instanceof PendingProduce begun ? begun : produces.pool().take();
    response.begin(produces, header.correlationId(), version, acks);
    TopicTable hosted = topics.hosted();
    for (int n = in.arrayLength(flexible, 5); n > 0; n--) {
      if (!readTopic(connection, header, hosted, data, response, in, flexible)) {
        return;
      }
    }
    if (flexible) {
      in.skipTaggedFields();
    }
    progress.end();
    response.finish(timeoutMs);
  }

  private ConnectionProduces produces(WireConnection connection, ConnectionData data) {
    ConnectionProduces produces = data.produces();
    if (produces == null) {
      LoopState loop = loops.computeIfAbsent(connection.context().mailbox(), LoopState::new);
      produces = new ConnectionProduces(connection, topics, loop);
      data.produces(produces);
    }
    return produces;
  }

  private boolean mayWrite(Caller caller, String transactionalId) {
    return authorization.allows(
        caller, AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, transactionalId);
  }

  /// @return false where the request has to wait
  private boolean readTopic(
      WireConnection connection,
      WireHeader header,
      TopicTable hosted,
      ConnectionData data,
      PendingProduce response,
      WireReader in,
      boolean flexible) {
    RecentTopics recent = produces(connection, data).recentTopics();
    HostedTopic topic;
    if (header.version() >= FIRST_TOPIC_ID_VERSION) {
      long most = in.int64();
      long least = in.int64();
      topic = recent.byId(hosted, most, least);
      response.addTopic(topic, topic == null ? new Uuid(most, least) : topic.id(), null);
    } else {
      int length = Math.max(0, in.length(flexible, 2));
      int at = in.position();
      in.skip(length);
      topic = recent.byName(hosted, in.bytes(), at, length);
      byte @Nullable [] unknownName = null;
      if (topic == null) {
        unknownName = new byte[length];
        in.bytes().get(at, unknownName);
      }
      response.addTopic(topic, Uuid.ZERO_UUID, unknownName);
    }
    ProduceProgress progress = data.progress();
    Errors refusal = progress.refusals().ofAll();
    if (refusal == Errors.NONE) {
      refusal = refusal(header.caller(), topic, data, response);
    }
    for (int n = in.arrayLength(flexible, 5); n > 0; n--) {
      int index = in.int32();
      int length = in.length(flexible, 4);
      int at = in.position();
      in.skip(Math.max(0, length));
      if (flexible) {
        in.skipTaggedFields();
      }
      if (response.skipDecided()) {
        continue;
      }
      Partition partition = topic == null ? null : topic.partition(index);
      BatchOpening opened = progress.takeOpened();
      AppendResult result = progress.takeAppended();
      if (result != null) {
        ProduceRefusals.afterAppend(in.bytes(), at, result);
      } else {
        result = response.nextResult();
        if (refusal != Errors.NONE) {
          result.refuse(refusal, null);
        } else if (!append(
            connection, partition, progress, opened, response, index, in.bytes(), at, length)) {
          return false;
        }
      }
      if (isEarly(partition, response, result) && connection.pauses().awaitMetadata()) {
        response.release();
        progress.restart();
        return false;
      }
      if (result.opening() != null) {
        response.hold();
        openings.begin(connection, progress, response, result.opening(), in.bytes(), at, length);
        return false;
      }
      if (partition != null && progress.isTransactional()) {
        progress.retries().onResult(partition.topicPartition(), result);
      }
      response.addPartition(index, partition, result);
      connection.throttle().demand(result.waitNanos());
    }
    if (flexible) {
      in.skipTaggedFields();
    }
    return true;
  }

  /// Why the client may not write to the current topic of the request, or NONE.
  private Errors refusal(
      Caller caller, @Nullable HostedTopic topic, ConnectionData data, PendingProduce response) {
    if (topic == null) {
      String name = absentName(response);
      return name == null
              || authorization.allows(caller, AclOperation.WRITE, ResourceType.TOPIC, name)
          ? Errors.NONE
          : Errors.TOPIC_AUTHORIZATION_FAILED;
    }
    if (!data.writable().allows(authorization, caller, topic.name())) {
      return Errors.TOPIC_AUTHORIZATION_FAILED;
    }
    return topic.isInternal() && !ADMIN_CLIENT_ID.equals(caller.clientId())
        ? Errors.INVALID_TOPIC_EXCEPTION
        : Errors.NONE;
  }

  /// The name of a topic that is not hosted here; null for an id that does not exist.
  private @Nullable String absentName(PendingProduce response) {
    return response.version() >= FIRST_TOPIC_ID_VERSION
        ? topics.nameOf(response.currentTopic().id)
        : new String(response.currentTopic().name, StandardCharsets.UTF_8);
  }

  /// Whether the client seems to know of this broker's leadership before the broker does: it was
  /// sent here by the former leader. Told "not the leader" it would wait for its retry backoff,
  /// much longer than the metadata is on its way. Only as long as nothing of the request is stored.
  private static boolean isEarly(
      @Nullable Partition partition, PendingProduce response, AppendResult result) {
    return result.error() == Errors.NOT_LEADER_OR_FOLLOWER
        && response.partitionCount() == 0
        && partition != null
        && partition.maySoonLead();
  }

  /// @return false if the request waits for a worker
  private boolean append(
      WireConnection connection,
      @Nullable Partition partition,
      ProduceProgress progress,
      @Nullable BatchOpening opened,
      PendingProduce response,
      int index,
      ByteBuffer bytes,
      int at,
      int length) {
    AppendResult result = response.nextResult();
    if (response.acks() < -1 || response.acks() > 1) {
      result.refuse(Errors.INVALID_REQUIRED_ACKS, null);
    } else if (partition == null) {
      result.refuse(absent(response, index), null);
    } else if (opened != null) {
      if (!storeOpened(connection, partition, response, opened)) {
        return false;
      }
      ProduceRefusals.afterAppend(bytes, at, result);
    } else {
      String fault = batchFault(bytes, at, length, response.version());
      if (fault != null) {
        result.refuse(Errors.INVALID_RECORD, fault);
      } else if (!progress.refusals().allow(bytes, at)) {
        result.refuse(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, null);
      } else {
        int attributes = bytes.getShort(at + ATTRIBUTES_OFFSET);
        if ((attributes & CODEC_MASK) == CompressionType.ZSTD.id
            && response.version() < FIRST_ZSTD_VERSION) {
          result.refuse(Errors.UNSUPPORTED_COMPRESSION_TYPE, null);
        } else if (!progress.refusals().apply(partition, result)) {
          if (!openAndStore(connection, partition, response, bytes, at, length)) {
            return false;
          }
          ProduceRefusals.afterAppend(bytes, at, result);
        }
      }
    }
    return true;
  }

  /// Decompresses before the partition's guard is taken. A batch that this loop does not finish
  /// gets an [AppendResult#opening].
  ///
  /// @return as [#store]
  private boolean openAndStore(
      WireConnection connection,
      Partition partition,
      PendingProduce response,
      ByteBuffer bytes,
      int at,
      int length) {
    LogConfig config = partition.logConfig();
    int codec = BatchHeader.codec(bytes, at);
    boolean keepsCodec = config.recompression(codec) == null;
    // The append refuses the last two without decompression.
    if ((keepsCodec && codec == CompressionType.NONE.id)
        || length > config.maxMessageBytes()
        || !partition.isLeader()) {
      return store(connection, partition, response, bytes, at, length, AppendOrigin.CLIENT);
    }
    InlineValidator validator = ConnectionData.of(connection).validator();
    long nowMs = partition.nowMs();
    if (keepsCodec && validator.accepts(bytes, at, length, config, nowMs)) {
      return store(connection, partition, response, bytes, at, length, AppendOrigin.CLIENT_OPENED);
    }
    BatchOpening opening = new BatchOpening(config, response.version(), nowMs);
    if (!keepsCodec && validator.recompresses(opening, bytes, at, length)) {
      return storeOpened(connection, partition, response, opening);
    }
    response.nextResult().defer(opening);
    return true;
  }

  /// @return as [#store]
  private boolean storeOpened(
      WireConnection connection,
      Partition partition,
      PendingProduce response,
      BatchOpening opened) {
    if (opened.error() != Errors.NONE) {
      partition.appends().refuse(opened, response.nextResult());
      return true;
    }
    return store(
        connection,
        partition,
        response,
        opened.bytes(),
        opened.position(),
        opened.length(),
        AppendOrigin.CLIENT_OPENED);
  }

  /// @return false if a worker makes the append, or repeats one that the loop has abandoned
  private boolean store(
      WireConnection connection,
      Partition partition,
      PendingProduce response,
      ByteBuffer bytes,
      int at,
      int length,
      AppendOrigin origin) {
    short acks = response.acks();
    short version = response.version();
    // An append sets these fields in place, even if it fails.
    long baseOffset = bytes.getLong(at);
    long crcAndAttributes = bytes.getLong(at + MAGIC_OFFSET);
    long maxTimestamp = bytes.getLong(at + MAX_TIMESTAMP_OFFSET);
    if (!SlowAppend.isNeeded(partition, topics)) {
      AppendResult result = response.nextResult();
      partition.appends().append(bytes, at, length, acks, origin, version, -1, result);
      if (result.error() != Errors.KAFKA_STORAGE_ERROR || !SlowAppend.isNeeded(partition, topics)) {
        return true;
      }
    }
    ByteBuffer batch = ByteBuffer.allocate(length).put(0, bytes, at, length);
    batch
        .putLong(0, baseOffset)
        .putLong(MAGIC_OFFSET, crcAndAttributes)
        .putLong(MAX_TIMESTAMP_OFFSET, maxTimestamp);
    new SlowAppend(connection, topics, response, partition)
        .begin(result ->
            partition.appends().append(batch, 0, length, acks, origin, version, -1, result));
    return false;
  }

  private Errors absent(PendingProduce response, int index) {
    if (response.version() >= FIRST_TOPIC_ID_VERSION) {
      return topics.absent(response.currentTopic().id, index);
    }
    return topics.absent(new String(response.currentTopic().name, StandardCharsets.UTF_8), index);
  }

  /// From version 3 on a partition's records are exactly one batch of format 2.
  private static @Nullable String batchFault(ByteBuffer bytes, int at, int length, short version) {
    if (length < DefaultRecordBatch.RECORD_BATCH_OVERHEAD) {
      return "Produce requests with version "
          + version
          + " must have exactly one record batch per partition";
    }
    if (bytes.get(at + MAGIC_OFFSET) != RecordBatch.MAGIC_VALUE_V2) {
      return "Produce requests with version "
          + version
          + " are only allowed to contain record batches with magic version 2";
    }
    if (bytes.getInt(at + LENGTH_OFFSET) != length - LENGTH_OVERHEAD) {
      return "Produce requests with version "
          + version
          + " are only allowed to contain exactly one record batch per partition";
    }
    return null;
  }
}
