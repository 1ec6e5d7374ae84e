package io.millrace.server.api.data;

import io.millrace.log.format.BatchHeader;
import io.millrace.network.limits.HeapShares;
import io.millrace.network.request.connection.WireHeader;
import io.millrace.network.request.wire.MalformedRequestException;
import io.millrace.network.request.wire.WireReader;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.Partition;
import io.millrace.security.Authorization;
import io.millrace.security.Caller;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Decodes a Produce request into the entries of a [PendingProduce], in slices. An entry gets its
/// partition, or its error if the client may not write there. One for each connection.
final class ProduceParser {

  /// Kafka's own admin client may write to internal topics (AdminUtils.ADMIN_CLIENT_ID).
  private static final String ADMIN_CLIENT_ID = "__admin_client";

  /// Topics and partitions in one turn.
  private static final int SLICE = 512;

  /// An entry without a batch takes far more heap than bytes of the request, so their number is
  /// limited. An entry with a batch is large enough for itself and its topic.
  private static final int MAX_EMPTY_ENTRIES = 10_000;

  private static final int BYTES_PER_ENTRY = BatchHeader.SIZE / 2;

  private static final int ENTRY_HEAP_BYTES = 100;

  private final long maxHeapBytes = HeapShares.requestBytes();
  private final ConnectionProduces produces;
  private final ClusterTopics topics;
  private final Authorization authorization;
  private final AllowedTopics writable = new AllowedTopics(AclOperation.WRITE);

  // Of the current request.
  private short version;
  private boolean flexible;
  private @Nullable String transactionalId;
  private boolean mayUseTransaction;
  private int bytesLeft;
  private int entriesLeft;
  private long heapBytes;
  private int topicsLeft;

  // Of the current topic.
  private @Nullable HostedTopic topic;
  private Errors refusal = Errors.NONE;
  private int partitionsLeft;

  ProduceParser(ConnectionProduces produces, Authorization authorization) {
    this.produces = produces;
    this.topics = produces.topics();
    this.authorization = authorization;
  }

  /// Reads the fields before the first topic.
  PendingProduce begin(WireHeader header, WireReader in) {
    version = header.version();
    flexible = version >= ProduceHandler.FIRST_FLEXIBLE_VERSION;
    transactionalId = in.nullableString(flexible);
    mayUseTransaction =
        transactionalId == null
            || authorization.allows(
                header.caller(),
                AclOperation.WRITE,
                ResourceType.TRANSACTIONAL_ID,
                transactionalId);
    short acks = in.int16();
    int timeoutMs = in.int32();
    topicsLeft = in.arrayLength(flexible, 5);
    bytesLeft = in.remaining();
    entriesLeft = MAX_EMPTY_ENTRIES + bytesLeft / BYTES_PER_ENTRY;
    heapBytes = 0;
    PendingProduce request = produces.pool().take();
    request.begin(produces, header.correlationId(), version, acks, timeoutMs);
    return request;
  }

  @Nullable String transactionalId() {
    return transactionalId;
  }

  /// Reads the next slice.
  ///
  /// @param body the position of the request's body in the reader's buffer
  /// @return whether the request is read to its end
  boolean parse(PendingProduce request, Caller caller, WireReader in, int body) {
    in.skip(in.remaining() - bytesLeft);
    for (int read = 0; partitionsLeft > 0 || topicsLeft > 0; read++) {
      if (read == SLICE) {
        bytesLeft = in.remaining();
        return false;
      }
      if (entriesLeft-- == 0) {
        throw new MalformedRequestException(
            "PRODUCE is refused: it names over %d topics and partitions without records"
                .formatted(MAX_EMPTY_ENTRIES));
      }
      heapBytes += ENTRY_HEAP_BYTES;
      if (heapBytes > maxHeapBytes) {
        throw new MalformedRequestException(
            "PRODUCE is refused: decoding it takes over %d bytes of heap".formatted(maxHeapBytes));
      }
      if (partitionsLeft > 0) {
        readPartition(request, in, body);
      } else {
        readTopic(request, caller, in);
      }
      if (partitionsLeft <= 0 && flexible) {
        in.skipTaggedFields();
      }
    }
    if (flexible) {
      in.skipTaggedFields();
    }
    topic = null;
    return true;
  }

  private void readTopic(PendingProduce request, Caller caller, WireReader in) {
    topicsLeft--;
    if (version >= ProduceHandler.FIRST_TOPIC_ID_VERSION) {
      long most = in.int64();
      long least = in.int64();
      topic = produces.recentTopics().byId(topics.hosted(), most, least);
      request.addTopic(topic, topic == null ? new Uuid(most, least) : topic.id(), null);
    } else {
      int length = Math.max(0, in.length(flexible, 2));
      int at = in.position();
      in.skip(length);
      topic = produces.recentTopics().byName(topics.hosted(), in.bytes(), at, length);
      byte @Nullable [] unknownName = null;
      if (topic == null) {
        heapBytes += length;
        unknownName = new byte[length];
        in.bytes().get(at, unknownName);
      }
      request.addTopic(topic, Uuid.ZERO_UUID, unknownName);
    }
    refusal = authorize(request, caller);
    if (refusal == Errors.NONE && Math.abs(request.acks()) > 1) {
      refusal = Errors.INVALID_REQUIRED_ACKS;
    }
    partitionsLeft = in.arrayLength(flexible, 5);
  }

  private void readPartition(PendingProduce request, WireReader in, int body) {
    partitionsLeft--;
    int index = in.int32();
    int length = Math.max(0, in.length(flexible, 4));
    int position = in.position() - body;
    in.skip(length);
    if (flexible) {
      in.skipTaggedFields();
    }
    if (refusal != Errors.NONE) {
      request.refuse(request.addPartition(index, null, position, length), refusal);
    } else {
      request.addPartition(index, topic == null ? null : topic.partition(index), position, length);
    }
  }

  /// Looks again for a partition that was absent, since the request may have waited.
  ///
  /// @return null if the entry is refused
  @Nullable Partition resolve(PendingProduce request, ProducePartition entry, Caller caller) {
    if (!(entry.undecidedTopic() instanceof PendingProduce.Topic named)) {
      return null;
    }
    int index = entry.index();
    boolean byId = version >= ProduceHandler.FIRST_TOPIC_ID_VERSION;
    HostedTopic hosted =
        byId ? topics.hosted().topic(named.id) : topics.hosted().topic(nameOf(named));
    Errors error;
    if (hosted != null && hosted.partition(index) instanceof Partition partition) {
      error = authorize(hosted, caller);
      if (error == Errors.NONE) {
        entry.onResolved(partition);
        return partition;
      }
    } else {
      error = byId ? topics.absent(named.id, index) : topics.absent(nameOf(named), index);
    }
    request.refuse(entry, error);
    return null;
  }

  /// Why the client may not write to the current topic, or NONE.
  private Errors authorize(PendingProduce request, Caller caller) {
    if (!mayUseTransaction) {
      return Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    }
    if (topic == null) {
      // An id that does not exist has no ACLs.
      String name =
          version >= ProduceHandler.FIRST_TOPIC_ID_VERSION
              ? topics.nameOf(request.currentTopic().id)
              : nameOf(request.currentTopic());
      return name == null
              || authorization.allows(caller, AclOperation.WRITE, ResourceType.TOPIC, name)
          ? Errors.NONE
          : Errors.TOPIC_AUTHORIZATION_FAILED;
    }
    return authorize(topic, caller);
  }

  private Errors authorize(HostedTopic hosted, Caller caller) {
    if (!writable.allows(authorization, caller, hosted.name())) {
      return Errors.TOPIC_AUTHORIZATION_FAILED;
    }
    return hosted.isInternal() && !ADMIN_CLIENT_ID.equals(caller.clientId())
        ? Errors.INVALID_TOPIC_EXCEPTION
        : Errors.NONE;
  }

  private static String nameOf(PendingProduce.Topic named) {
    return new String(named.name, StandardCharsets.UTF_8);
  }
}
