package io.millrace.connect.cdc.verify;

import static io.millrace.metadata.json.PlainJson.JSON;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.connect.cdc.database.CaptureSettings;
import io.millrace.connect.cdc.database.Table;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Publishes deletes beside the running connector, with optimistic concurrency control.
///
/// A key can be inserted again after the comparison, and its delete must not follow that record. So
/// each batch is written in a transaction, and the topic is then read up to it. If the connector
/// has written one of its keys, the transaction is aborted and repeated without that key.
final class DeleteWriter implements AutoCloseable {
  private static final int BATCH_KEYS = 10_000;
  private static final String HEADER = "millrace.repair";

  /// The size of a filter of written keys. A collision only leaves a delete to the next run.
  private static final int FILTER_BITS = 1 << 27;

  private final TableComparison.Sources sources;
  private final Table table;
  private final String topic;
  private final Supplier<Map<TopicPartition, Long>> comparedUpTo;
  private final List<Difference> batch = new ArrayList<>();
  private final BitSet written = new BitSet();
  private @Nullable KafkaProducer<String, String> producer;
  private @Nullable TopicReader tail;
  private long deleted;

  DeleteWriter(
      TableComparison.Sources sources,
      Table table,
      Supplier<Map<TopicPartition, Long>> comparedUpTo) {
    this.sources = sources;
    this.table = table;
    this.topic = sources.capture().topic(table);
    this.comparedUpTo = comparedUpTo;
  }

  void add(Difference extra) {
    batch.add(extra);
    if (batch.size() == BATCH_KEYS) {
      flush();
    }
  }

  /// @return the number of deleted keys
  long finish() {
    flush();
    return deleted;
  }

  private void flush() {
    // The first check spares consumers of uncommitted records all avoidable deletes.
    if (!batch.isEmpty()) {
      removeWrittenKeys();
    }
    while (!batch.isEmpty()) {
      producer().beginTransaction();
      batch.forEach(this::send);
      producer().flush();
      if (removeWrittenKeys()) {
        producer().abortTransaction();
      } else {
        producer().commitTransaction();
        deleted += batch.size();
        batch.clear();
      }
    }
  }

  private boolean removeWrittenKeys() {
    if (tail == null) {
      tail =
          new TopicReader(
              sources.admin(),
              sources.client(),
              topic,
              IsolationLevel.READ_UNCOMMITTED,
              comparedUpTo.get());
    }
    try {
      tail.readToEnd(record -> {
        if (record.key() != null && record.headers().lastHeader(HEADER) == null) {
          written.set(bit(record.key()));
        }
      });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return batch.removeIf(extra -> written.get(bit(Utils.utf8(extra.key()))));
  }

  private static int bit(byte[] key) {
    return Math.floorMod(Utils.murmur2(key), FILTER_BITS);
  }

  private void send(Difference extra) {
    CaptureSettings settings = sources.capture().settings();
    long nowMs = System.currentTimeMillis();
    ObjectNode event = JSON.createObjectNode();
    event.set("before", RowFormat.parse(Utils.utf8(extra.key())));
    event
        .putNull("after")
        .putObject("source")
        .put("name", settings.get("topic.prefix"))
        .put("ts_ms", nowMs)
        .put("snapshot", "incremental")
        .put("db", settings.get("database.dbname"))
        .put("schema", table.schema())
        .put("table", table.name());
    event.put("op", "d").put("ts_ms", nowMs);
    List<Header> headers = List.of(new RecordHeader(HEADER, Utils.utf8("true")));
    producer()
        .send(
            new ProducerRecord<>(topic, extra.partition(), extra.key(), event.toString(), headers));
    if (!settings.get("tombstones.on.delete").equalsIgnoreCase("false")) {
      producer()
          .send(
              new ProducerRecord<String, String>(
                  topic, extra.partition(), extra.key(), null, headers));
    }
  }

  private KafkaProducer<String, String> producer() {
    if (producer == null) {
      Map<String, Object> config = new HashMap<>(sources.client());
      config.put("transactional.id", "millrace-cdc-" + topic);
      producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
      producer.initTransactions();
    }
    return producer;
  }

  @Override
  public void close() {
    Utils.closeQuietly(producer, "producer");
    Utils.closeQuietly(tail, "consumer");
  }
}
