package io.millrace.toolkit.load.client;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.load.client.Leaders.Broker;
import io.millrace.toolkit.load.client.Producers.Pending;
import io.millrace.toolkit.load.client.Producers.Producer;
import io.millrace.toolkit.load.wire.Responses;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Sends one producer's records to one leader, after it has obtained the producer's id.
final class ProduceConnection extends Connection {
  static final int MAX_IN_FLIGHT = 5;

  private final Producers producers;
  private final Producer producer;
  private final ArrayDeque<Pending> waiting = new ArrayDeque<>(2);
  private final ArrayDeque<Pending> sent = new ArrayDeque<>(MAX_IN_FLIGHT);
  private short produceVersion;
  private short initVersion;
  private boolean awaitsId;

  ProduceConnection(LoadLoop loop, Broker broker, Producers producers, Producer producer) {
    super(loop, broker);
    this.producers = producers;
    this.producer = producer;
  }

  void send(Pending record) {
    waiting.add(record);
    loop.wake(this);
  }

  /// Returns the waiting records, so that they go to their current leaders.
  void reroute() {
    for (int left = waiting.size(); left > 0; left--) {
      producers.route(waiting.remove());
    }
  }

  /// During the load it connects for a record, as Kafka's producer does. If all producers connected
  /// to a returning leader at once, its first records would wait for connections that nobody needs.
  @Override
  boolean isNeeded() {
    return broker.isLeader() && (!producers.hasStarted() || !waiting.isEmpty());
  }

  @Override
  boolean isReady() {
    return super.isReady() && !needsId();
  }

  private boolean needsId() {
    return producers.isIdempotent() && !producer.hasId();
  }

  @Override
  void onVersions(ApiVersionsResponseData versions) {
    produceVersion = loop.requests.version(ApiKeys.PRODUCE, versions);
    initVersion = loop.requests.version(ApiKeys.INIT_PRODUCER_ID, versions);
  }

  @Override
  void writeRequests(ByteBuffer out) {
    if (needsId()) {
      if (!awaitsId) {
        awaitsId = true;
        var request =
            new InitProducerIdRequestData()
                .setTransactionalId(null)
                .setTransactionTimeoutMs(Integer.MAX_VALUE);
        loop.requests.other(out, initVersion, nextCorrelationId(), request);
      }
      return;
    }
    while (!waiting.isEmpty()
        && (inFlight() < MAX_IN_FLIGHT || !producers.isIdempotent())
        && out.remaining() >= loop.maxProduceBytes) {
      Pending record = waiting.remove();
      if (producers.prepareAttempt(record)) {
        sent.add(record);
        loop.requests.produce(
            out,
            produceVersion,
            nextCorrelationId(),
            producers.mode.acks,
            record.partition,
            loop.batches.encode(producer.id, producer.epoch, record));
      }
    }
  }

  @Override
  void onResponse(ByteBuffer in) {
    if (awaitsId) {
      awaitsId = false;
      onProducerId(Responses.other(in, initVersion, new InitProducerIdResponseData()));
      return;
    }
    Responses response = loop.responses;
    int start = in.position();
    response.readProduce(in, produceVersion);
    Pending record = sent.remove();
    Errors error = response.error();
    if (error == Errors.NONE || error == Errors.DUPLICATE_SEQUENCE_NUMBER) {
      producers.onAcknowledged(record, response.baseOffset());
    } else if (error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER
        || error == Errors.UNKNOWN_PRODUCER_ID) {
      throw CommandFailure.failed(
          "%s has lost an acknowledged record of partition %d, or its producer's state: %s"
              .formatted(broker, record.partition, error),
          "look for an unclean leader election or a lost disk");
    } else if (error == Errors.MESSAGE_TOO_LARGE || error == Errors.RECORD_LIST_TOO_LARGE) {
      throw CommandFailure.failed(
          broker + " rejects batches of this size: " + error,
          "lower --batch-records or --record-bytes, or raise the limit with --config max.message.bytes=N");
    } else {
      requireRetriable("writing", error);
      if (error == Errors.NOT_LEADER_OR_FOLLOWER) {
        loop.leaders.onHints(
            Responses.other(in.position(start), produceVersion, new ProduceResponseData()));
      }
      producers.retry(record);
    }
    if (producers.isIdempotent()) {
      onThrottle(response.throttleMs());
    }
  }

  /// Several connections of a producer may ask at the same time. The first id is used.
  private void onProducerId(InitProducerIdResponseData response) {
    onThrottle(response.throttleTimeMs());
    if (response.errorCode() != 0) {
      requireRetriable("requesting a producer id", Errors.forCode(response.errorCode()));
      loop.pause(this, loop.backoffs.retryNanos(0));
    } else if (!producer.hasId()) {
      producer.id = response.producerId();
      producer.epoch = response.producerEpoch();
    }
  }

  @Override
  void onClosed() {
    awaitsId = false;
    while (!sent.isEmpty()) {
      producers.retry(sent.remove());
    }
  }

  @Override
  boolean hasMoved() {
    return !sent.isEmpty() && loop.leaders.of(sent.element().partition).broker() != broker;
  }
}
