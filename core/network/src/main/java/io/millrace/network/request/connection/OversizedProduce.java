package io.millrace.network.request.connection;

import io.millrace.network.request.memory.RequestSizes;
import io.millrace.network.request.wire.MalformedRequestException;
import io.millrace.network.request.wire.WireReader;
import io.millrace.runtime.ReceiveBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;

/// Reads a Produce request that is too large to be held, and discards its records as they arrive.
/// The producer then gets an error with the cause. After a disconnect it would resend the request
/// until its delivery timeout.
///
/// The largest batches fail with MESSAGE_TOO_LARGE until the rest would fit into one request. The
/// others get a retriable error. Belongs to the connection's loop.
final class OversizedProduce {

  static final short FIRST_VERSION = 3;

  /// Holds the fields between two batches, also with the longest client id and transactional id.
  private static final int FIELD_BYTES = 128 * 1024;

  /// These bound the memory of the response.
  private static final int MAX_PARTITIONS = 10_000;

  private static final int MAX_NAME_BYTES = 249;

  private static final short FIRST_FLEXIBLE_VERSION = 9;
  private static final short FIRST_TOPIC_ID_VERSION = 13;

  private enum Next {
    HEADER,
    TOPIC,
    PARTITION,
    PARTITION_END,
    END
  }

  private record Batch(PartitionProduceResponse response, int bytes) {}

  private final int size;
  private final short version;
  private final boolean flexible;
  private final WireReader reader = new WireReader();
  private final ProduceResponseData response = new ProduceResponseData();
  private final List<Batch> batches = new ArrayList<>();
  private TopicProduceResponse topic = new TopicProduceResponse();
  private Next next = Next.HEADER;
  private int unread;
  private int toDiscard;
  private int topicsLeft;
  private int partitionsLeft;
  private int correlationId;
  private short acks;

  OversizedProduce(int size, short version) {
    this.size = size;
    this.version = version;
    this.flexible = version >= FIRST_FLEXIBLE_VERSION;
    this.unread = size;
  }

  /// Consumes what has arrived of the request, which begins after the frame's length.
  ///
  /// @return whether all of it has been read
  /// @throws MalformedRequestException if the bytes do not follow the protocol
  boolean read(ReceiveBuffer in) {
    while (true) {
      int discarded = Math.min(toDiscard, in.readableBytes());
      toDiscard -= discarded;
      consume(in, discarded);
      if (toDiscard > 0 || next == Next.END) {
        return toDiscard == 0;
      }
      int available = Math.min(unread, FIELD_BYTES);
      if (in.readableBytes() < available) {
        return false;
      }
      readFields(reader.reset(in.bytes(), in.readIndex(), available));
      consume(in, reader.position() - in.readIndex());
      if (next == Next.END) {
        toDiscard = unread;
      } else if (toDiscard > unread) {
        throw new MalformedRequestException("a batch is longer than its request");
      }
    }
  }

  private void consume(ReceiveBuffer in, int bytes) {
    in.readIndex(in.readIndex() + bytes);
    unread -= bytes;
  }

  private void readFields(WireReader in) {
    switch (next) {
      case HEADER -> readHeader(in);
      case TOPIC -> readTopic(in);
      case PARTITION -> readPartition(in);
      case PARTITION_END -> {
        skipTaggedFields(in);
        selectPartition(in);
      }
      case END -> throw new IllegalStateException("the request has been read");
    }
  }

  private void readHeader(WireReader in) {
    in.skip(4); // API key and version
    correlationId = in.int32();
    in.skipNullableString(false); // client id
    skipTaggedFields(in);
    in.skipNullableString(flexible); // transactional id
    acks = in.int16();
    in.skip(4); // timeout
    topicsLeft = in.length(flexible, 4);
    selectTopic();
  }

  private void readTopic(WireReader in) {
    topic = new TopicProduceResponse();
    if (version >= FIRST_TOPIC_ID_VERSION) {
      topic.setTopicId(in.uuid());
    } else {
      int length = in.length(flexible, 2);
      require(length <= MAX_NAME_BYTES, "a topic name is too long");
      topic.setName(in.utf8(length));
    }
    require(response.responses().size() < MAX_PARTITIONS, "it has too many topics");
    if (response.responses().find(topic) instanceof TopicProduceResponse repeated) {
      topic = repeated;
    } else {
      response.responses().add(topic);
    }
    partitionsLeft = in.length(flexible, 4);
    selectPartition(in);
  }

  private void readPartition(WireReader in) {
    require(batches.size() < MAX_PARTITIONS, "it has too many partitions");
    var partition = new PartitionProduceResponse().setIndex(in.int32()).setBaseOffset(-1);
    toDiscard = Math.max(0, in.length(flexible, 4));
    topic.partitionResponses().add(partition);
    batches.add(new Batch(partition, toDiscard));
    next = Next.PARTITION_END;
  }

  private void selectTopic() {
    next = topicsLeft-- > 0 ? Next.TOPIC : Next.END;
  }

  private void selectPartition(WireReader in) {
    if (partitionsLeft-- > 0) {
      next = Next.PARTITION;
    } else {
      skipTaggedFields(in);
      selectTopic();
    }
  }

  private void skipTaggedFields(WireReader in) {
    if (flexible) {
      in.skipTaggedFields();
    }
  }

  private void require(boolean condition, String problem) {
    if (!condition) {
      throw new MalformedRequestException("a request of " + size + " bytes: " + problem);
    }
  }

  int size() {
    return size;
  }

  short version() {
    return version;
  }

  int correlationId() {
    return correlationId;
  }

  boolean expectsResponse() {
    return acks != 0 && !batches.isEmpty();
  }

  /// Only after the whole request has been read.
  ProduceResponseData response(RequestSizes sizes) {
    String tooLarge =
        "The request has %s bytes, but this broker receives at most %s. Send less, or on the broker %s."
            .formatted(size, sizes.largest(), sizes.remedy(size));
    batches.sort(Comparator.comparingInt(Batch::bytes).reversed());
    long rest = size;
    for (Batch batch : batches) {
      if (rest > sizes.largest()) {
        batch.response.setErrorCode(Errors.MESSAGE_TOO_LARGE.code()).setErrorMessage(tooLarge);
        rest -= batch.bytes;
      } else {
        batch
            .response
            .setErrorCode(Errors.REQUEST_TIMED_OUT.code())
            .setErrorMessage("Not stored, because another batch made the request too large.");
      }
    }
    return response;
  }
}
