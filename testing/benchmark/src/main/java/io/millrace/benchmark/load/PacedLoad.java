package io.millrace.benchmark.load;

import io.millrace.benchmark.wire.ControlConnection;
import io.millrace.benchmark.wire.Frames;
import io.millrace.benchmark.wire.Link;
import io.millrace.benchmark.wire.Payload;
import io.millrace.benchmark.wire.PlainLink;
import io.millrace.benchmark.wire.ProduceFrame;
import io.millrace.toolkit.load.wire.Responses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// An open loop: producers that send at a fixed rate and consumers that read everything, a
/// connection each. Latencies run from when a batch was due, so that they are free of coordinated
/// omission. The calling thread receives; a [Pacer] sends.
public final class PacedLoad implements AutoCloseable {
  private static final int DIGITS = 3;
  private static final short ACKS_LEADER = 1;
  private static final long SILENCE_MS = 30_000;
  private static final long LEAD_NANOS = 20_000_000;

  private final Payload payload;
  private final Selector selector;
  private final List<SocketChannel> producers = new ArrayList<>();
  private final List<TailReader> consumers = new ArrayList<>();
  private final ProduceFrame frame;
  private final Responses responses = new Responses();
  private final Ledger acknowledged;

  /// What a run saw.
  ///
  /// @param acknowledged from due to the acknowledgement
  /// @param endToEnd from due to the arrival at the consumer
  public record Paced(Outcome acknowledged, Outcome endToEnd) {}

  /// @param acknowledged notes every acknowledged batch
  /// @param read notes every batch that the consumer got
  public PacedLoad(
      InetSocketAddress address, Uuid topicId, Payload payload, Ledger acknowledged, Ledger read) {
    this(address, topicId, payload, 1, acknowledged, List.of(read));
  }

  /// @param producerCount connections that take turns
  /// @param read one for each consumer
  public PacedLoad(
      InetSocketAddress address,
      Uuid topicId,
      Payload payload,
      int producerCount,
      Ledger acknowledged,
      List<Ledger> read) {
    this.payload = payload;
    this.acknowledged = acknowledged;
    this.frame = new ProduceFrame(topicId, payload, ACKS_LEADER);
    try {
      this.selector = Selector.open();
      for (int i = 0; i < producerCount; i++) {
        SocketChannel channel = connect(address);
        producers.add(channel);
        channel.register(
            selector, SelectionKey.OP_READ, new AnswerBuffer(ProduceTraffic.RECEIVE_BYTES));
      }
      for (Ledger each : read) {
        SocketChannel channel = connect(address);
        TailReader consumer = new TailReader(channel, topicId, payload, each, read.size() == 1);
        consumers.add(consumer);
        channel.register(selector, SelectionKey.OP_READ, consumer);
        consumer.ask();
      }
    } catch (IOException e) {
      throw new LoadException("no connection to " + address, e);
    }
  }

  /// Sends `perSecond` batches a second for `seconds` and waits until all are read.
  public Paced run(double perSecond, double seconds) {
    long requests = Math.round(perSecond * seconds);
    Pacer.Schedule schedule =
        new Pacer.Schedule(System.nanoTime() + LEAD_NANOS, 1e9 / perSecond, requests);
    Histogram ackNanos = new Histogram(DIGITS);
    Histogram endToEndNanos = new Histogram(DIGITS);
    Pacer pacer = new Pacer(producers, frame, acknowledged.partitions(), schedule);
    Thread sender = Thread.ofPlatform().daemon().name("pacer").start(pacer);
    consumers.forEach(consumer -> consumer.record(endToEndNanos));
    long deliveries = requests * consumers.size();
    try {
      while (ackNanos.getTotalCount() < requests || endToEndNanos.getTotalCount() < deliveries) {
        int ready = selector.select(key -> ready(key, schedule, ackNanos), SILENCE_MS);
        if (pacer.failure() != null) {
          throw new LoadException("the producer's connection broke", pacer.failure());
        }
        if (ready == 0) {
          throw new LoadException("nothing arrived for %d s".formatted(SILENCE_MS / 1000));
        }
      }
    } catch (IOException | UncheckedIOException e) {
      throw new LoadException("a connection broke", e);
    } finally {
      sender.interrupt();
    }
    double took = (System.nanoTime() - schedule.startNanos()) / 1e9;
    return new Paced(
        new Outcome(requests, took, ackNanos), new Outcome(deliveries, took, endToEndNanos));
  }

  private void ready(SelectionKey key, Pacer.Schedule schedule, Histogram ackNanos) {
    try {
      if (key.attachment() instanceof AnswerBuffer in) {
        in.receive(
            new PlainLink((SocketChannel) key.channel()),
            (id, response) -> acknowledged(response, schedule.due(id), ackNanos));
      } else {
        ((TailReader) key.attachment()).receive();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void acknowledged(ByteBuffer response, long dueNanos, Histogram ackNanos) {
    responses.readProduce(response, Frames.PRODUCE_VERSION);
    if (responses.error() != Errors.NONE) {
      throw new LoadException("Produce: " + responses.error());
    }
    acknowledged.add(responses.producedPartition(), responses.baseOffset(), payload.records());
    ackNanos.recordValue(Math.max(0, System.nanoTime() - dueNanos));
  }

  private static SocketChannel connect(InetSocketAddress address) throws IOException {
    SocketChannel channel = Link.connected(address);
    // As clients do. Thousands that did not wait for an answer would overrun the listener's
    // backlog.
    new ControlConnection(new PlainLink(channel))
        .ask(
            ApiKeys.API_VERSIONS,
            new ApiVersionsRequestData()
                .setClientSoftwareName(Frames.CLIENT_ID)
                .setClientSoftwareVersion("1"));
    channel.configureBlocking(false);
    return channel;
  }

  @Override
  public void close() {
    try {
      for (SocketChannel producer : producers) {
        producer.close();
      }
      for (TailReader consumer : consumers) {
        consumer.close();
      }
      selector.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
