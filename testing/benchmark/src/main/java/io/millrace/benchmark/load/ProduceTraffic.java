package io.millrace.benchmark.load;

import io.millrace.benchmark.wire.Frames;
import io.millrace.benchmark.wire.Payload;
import io.millrace.benchmark.wire.ProduceFrame;
import io.millrace.toolkit.load.wire.Responses;
import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// The same batch again and again, to one partition after the other, beginning with a different one
/// on each connection.
public final class ProduceTraffic implements Traffic {
  /// More than an answer to one batch takes, many times.
  public static final int RECEIVE_BYTES = 16 * 1024;

  private static final short ACKS_LEADER = 1;
  private static final short ACKS_ALL = -1;

  private final ProduceFrame frame;
  private final Responses responses = new Responses();
  private final Ledger acknowledged;
  private final int stride;
  private int partition;

  /// @param first the partition of the first request
  /// @param acknowledged notes every acknowledged batch
  public ProduceTraffic(Uuid topicId, Payload payload, int first, Ledger acknowledged) {
    this(new ProduceFrame(topicId, payload, ACKS_LEADER), first, 1, acknowledged);
  }

  /// With `acks=all`, and to one partition only: others have other leaders.
  public static ProduceTraffic replicated(
      Uuid topicId, Payload payload, int partition, Ledger acknowledged) {
    return new ProduceTraffic(
        new ProduceFrame(topicId, payload, ACKS_ALL), partition, 0, acknowledged);
  }

  private ProduceTraffic(ProduceFrame frame, int first, int stride, Ledger acknowledged) {
    this.frame = frame;
    this.stride = stride;
    this.acknowledged = acknowledged;
    this.partition = first % acknowledged.partitions();
  }

  @Override
  public ByteBuffer next(int correlationId) {
    ByteBuffer next = frame.next(correlationId, partition);
    partition = (partition + stride) % acknowledged.partitions();
    return next;
  }

  @Override
  public void answered(ByteBuffer response) {
    responses.readProduce(response, Frames.PRODUCE_VERSION);
    if (responses.error() != Errors.NONE) {
      throw new LoadException(
          "Produce to partition %d: %s"
              .formatted(responses.producedPartition(), responses.error()));
    }
    acknowledged.add(
        responses.producedPartition(), responses.baseOffset(), frame.payload().records());
  }
}
