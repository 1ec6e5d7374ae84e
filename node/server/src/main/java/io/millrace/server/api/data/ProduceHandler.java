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
import io.millrace.runtime.Workers;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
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
/// closed without an answer, and for the client everything it contained is in doubt, as with any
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
    ProduceAnswer answer = data.answer(connection, topics);
    answer.begin(header.correlationId(), version, acks);
    TopicTable hosted = topics.hosted();
    for (int n = in.arrayLength(flexible, 5); n > 0; n--) {
      if (!readTopic(connection, header, hosted, data, answer, in, flexible)) {
        return;
      }
    }
    if (flexible) {
      in.skipTaggedFields();
    }
    progress.end();
    answer.finish(timeoutMs);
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
      ProduceAnswer answer,
      WireReader in,
      boolean flexible) {
    HostedTopic topic;
    if (header.version() >= FIRST_TOPIC_ID_VERSION) {
      long most = in.int64();
      long least = in.int64();
      topic = data.topic(hosted, most, least);
      answer.topic(topic, topic == null ? new Uuid(most, least) : topic.id(), null);
    } else {
      int length = Math.max(0, in.length(flexible, 2));
      int at = in.position();
      in.skip(length);
      topic = data.topic(hosted, in.bytes(), at, length);
      byte @Nullable [] unknownName = null;
      if (topic == null) {
        unknownName = new byte[length];
        in.bytes().get(at, unknownName);
      }
      answer.topic(topic, Uuid.ZERO_UUID, unknownName);
    }
    ProduceProgress progress = data.progress();
    Errors refusal = progress.refusals().ofAll();
    if (refusal == Errors.NONE) {
      refusal = refusal(header.caller(), topic, data, answer);
    }
    for (int n = in.arrayLength(flexible, 5); n > 0; n--) {
      int index = in.int32();
      int length = in.length(flexible, 4);
      int at = in.position();
      in.skip(Math.max(0, length));
      if (flexible) {
        in.skipTaggedFields();
      }
      if (answer.isDecided()) {
        continue;
      }
      Partition partition = topic == null ? null : topic.partition(index);
      BatchOpening opened = progress.takeOpened();
      AppendResult result = progress.takeAppended();
      if (result != null) {
        ProduceRefusals.afterAppend(in.bytes(), at, result);
      } else {
        result = answer.scratch();
        if (refusal != Errors.NONE) {
          result.refuse(refusal, null);
        } else if (!append(
            connection, partition, progress, opened, answer, index, in.bytes(), at, length)) {
          return false;
        }
      }
      if (isEarly(partition, answer, result) && connection.pauses().awaitMetadata()) {
        answer.abandon();
        progress.restart();
        return false;
      }
      if (result.opening() != null) {
        answer.hold();
        openings.begin(connection, progress, answer, result.opening(), in.bytes(), at, length);
        return false;
      }
      if (partition != null && progress.isTransactional()) {
        progress.retries().onResult(partition.topicPartition(), result);
      }
      answer.add(index, partition, result);
      connection.throttle().demand(result.waitNanos());
    }
    if (flexible) {
      in.skipTaggedFields();
    }
    return true;
  }

  /// Why the client may not write to the current topic of the request, or NONE.
  private Errors refusal(
      Caller caller, @Nullable HostedTopic topic, ConnectionData data, ProduceAnswer answer) {
    if (topic == null) {
      String name = absentName(answer);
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
  private @Nullable String absentName(ProduceAnswer answer) {
    return answer.version() >= FIRST_TOPIC_ID_VERSION
        ? topics.nameOf(answer.currentTopicId())
        : new String(answer.currentTopicName(), StandardCharsets.UTF_8);
  }

  /// Whether the client seems to know of this broker's leadership before the broker does: it was
  /// sent here by the former leader. Told "not the leader" it would wait for its retry backoff,
  /// much longer than the metadata is on its way. Only as long as nothing of the request is stored.
  private static boolean isEarly(
      @Nullable Partition partition, ProduceAnswer answer, AppendResult result) {
    return result.error() == Errors.NOT_LEADER_OR_FOLLOWER
        && answer.isEmpty()
        && partition != null
        && partition.maySoonLead();
  }

  /// @return false if the request waits for a worker
  private boolean append(
      WireConnection connection,
      @Nullable Partition partition,
      ProduceProgress progress,
      @Nullable BatchOpening opened,
      ProduceAnswer answer,
      int index,
      ByteBuffer bytes,
      int at,
      int length) {
    AppendResult result = answer.scratch();
    if (answer.acks() < -1 || answer.acks() > 1) {
      result.refuse(Errors.INVALID_REQUIRED_ACKS, null);
    } else if (partition == null) {
      result.refuse(absent(answer, index), null);
    } else if (opened != null) {
      if (!storeOpened(connection, partition, answer, opened)) {
        return false;
      }
      ProduceRefusals.afterAppend(bytes, at, result);
    } else {
      String fault = batchFault(bytes, at, length, answer.version());
      if (fault != null) {
        result.refuse(Errors.INVALID_RECORD, fault);
      } else if (!progress.refusals().allow(bytes, at)) {
        result.refuse(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, null);
      } else {
        int attributes = bytes.getShort(at + ATTRIBUTES_OFFSET);
        if ((attributes & CODEC_MASK) == CompressionType.ZSTD.id
            && answer.version() < FIRST_ZSTD_VERSION) {
          result.refuse(Errors.UNSUPPORTED_COMPRESSION_TYPE, null);
        } else if (!progress.refusals().apply(partition, result)) {
          if (!openAndStore(connection, partition, answer, bytes, at, length)) {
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
      ProduceAnswer answer,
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
      return store(connection, partition, answer, bytes, at, length, AppendOrigin.CLIENT);
    }
    InlineValidator validator = ConnectionData.of(connection).validator();
    long nowMs = partition.nowMs();
    if (keepsCodec && validator.accepts(bytes, at, length, config, nowMs)) {
      return store(connection, partition, answer, bytes, at, length, AppendOrigin.CLIENT_OPENED);
    }
    BatchOpening opening = new BatchOpening(config, answer.version(), nowMs);
    if (!keepsCodec && validator.recompresses(opening, bytes, at, length)) {
      return storeOpened(connection, partition, answer, opening);
    }
    answer.scratch().defer(opening);
    return true;
  }

  /// @return as [#store]
  private boolean storeOpened(
      WireConnection connection, Partition partition, ProduceAnswer answer, BatchOpening opened) {
    if (opened.error() != Errors.NONE) {
      partition.refuse(opened, answer.scratch());
      return true;
    }
    return store(
        connection,
        partition,
        answer,
        opened.bytes(),
        opened.position(),
        opened.length(),
        AppendOrigin.CLIENT_OPENED);
  }

  /// @return false if a worker makes the append, or repeats one that the loop has abandoned
  private boolean store(
      WireConnection connection,
      Partition partition,
      ProduceAnswer answer,
      ByteBuffer bytes,
      int at,
      int length,
      AppendOrigin origin) {
    short acks = answer.acks();
    short version = answer.version();
    // An append sets these fields in place, even if it fails.
    long baseOffset = bytes.getLong(at);
    long crcAndAttributes = bytes.getLong(at + MAGIC_OFFSET);
    long maxTimestamp = bytes.getLong(at + MAX_TIMESTAMP_OFFSET);
    if (!SlowAppend.isNeeded(partition, topics)) {
      partition.append(bytes, at, length, acks, origin, version, -1, answer.scratch());
      if (answer.scratch().error() != Errors.KAFKA_STORAGE_ERROR
          || !SlowAppend.isNeeded(partition, topics)) {
        return true;
      }
    }
    ByteBuffer batch = ByteBuffer.allocate(length).put(0, bytes, at, length);
    batch
        .putLong(0, baseOffset)
        .putLong(MAGIC_OFFSET, crcAndAttributes)
        .putLong(MAX_TIMESTAMP_OFFSET, maxTimestamp);
    new SlowAppend(connection, topics, answer, partition)
        .begin(result -> partition.append(batch, 0, length, acks, origin, version, -1, result));
    return false;
  }

  private Errors absent(ProduceAnswer answer, int index) {
    if (answer.version() >= FIRST_TOPIC_ID_VERSION) {
      return topics.absent(answer.currentTopicId(), index);
    }
    return topics.absent(new String(answer.currentTopicName(), StandardCharsets.UTF_8), index);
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
