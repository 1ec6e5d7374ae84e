package io.millrace.console.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.client.Futures;
import io.millrace.admin.plan.Plan;
import io.millrace.admin.plan.PlannedChange;
import io.millrace.admin.records.read.Reach;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.read.TopicLayout;
import io.millrace.admin.records.read.TopicReader;
import io.millrace.admin.text.ShellCommand;
import io.millrace.admin.text.ShellWords;
import io.millrace.console.call.DelegatedAction;
import io.millrace.console.call.Fields;
import io.millrace.console.call.Planner;
import io.millrace.console.call.Visitor;
import io.millrace.console.records.change.EditFilter;
import io.millrace.console.records.change.RecordEdit;
import io.millrace.console.records.change.Shell;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/// Plans `send`: a new record, or one again. What the plan does not name goes out byte for byte.
record SendPlanner(Reading reading) implements Planner {

  /// A longer command fits into no terminal.
  private static final int MOST_IN_COMMAND = 8_000;

  @Override
  public PlannedChange plan(Visitor visitor, JsonNode typed)
      throws CallFailure, InterruptedException {
    ObjectNode wish = typed.deepCopy();
    wish.put("topic", Fields.name(typed, "topic"));
    wish.put("partition", Fields.number(typed, "partition", Integer.MAX_VALUE));
    ProducerRecord<byte[], byte[]> record = record(visitor, wish);
    String topic = record.topic();
    String from = from(wish);
    boolean masked = from != null && !reading.masks().in(from).isNone();
    String means =
        record.value() == null
            ? "Null as a value deletes the key where the topic is compacted"
            : "Consumers of the topic receive it immediately";
    String command =
        masked || size(record) > MOST_IN_COMMAND
            ? copying(topic, from, wish)
            : Shell.produce(record);
    return new Plan(
            from == null ? "Send a record to " + topic : "Send the record to " + topic + " again",
            List.of(new Plan.Row(topic, null, "1 more record", means, null)),
            command,
            null,
            visitor.readOnly() ? "This console is read-only" : null)
        .with(
            // Many plans are kept and few are done: none keeps a record of 32 MiB.
            _ -> send(visitor, record(visitor, wish)));
  }

  /// What is going to be written. Asks for the rights that it takes.
  private ProducerRecord<byte[], byte[]> record(Visitor visitor, JsonNode wish)
      throws CallFailure, InterruptedException {
    String topic = text(wish, "topic");
    if (topic == null || topic.isEmpty()) {
      throw CallFailure.badRequest("Name a topic");
    }
    Reading.requireWrite(visitor, topic);
    int partitions = TopicLayout.of(reading.clients().admin(), topic, "Write").partitions();
    String from = from(wish);
    StoredRecord before = from == null ? null : load(visitor, from, at(wish), topic);
    var edit = new RecordEdit(before, reading.view(from == null ? topic : from));
    return edit.apply(wish, topic, partition(wish, partitions));
  }

  /// The topic of the record that is sent again; null for a new one.
  private static @Nullable String from(JsonNode wish) {
    return text(wish.path("from"), "topic");
  }

  private static Place at(JsonNode wish) throws CallFailure {
    return Place.parse(text(wish.path("from"), "at"));
  }

  private StoredRecord load(Visitor visitor, String from, Place at, String to)
      throws CallFailure, InterruptedException {
    Reading.requireRead(visitor, from);
    reading.requireAsHidden(visitor, from, to);
    try (TopicReader reader = reading.open(from)) {
      StoredRecord record = RecordLookup.of(reader, at, Reach.WHOLE).record();
      if (!record.whole()) {
        throw new CallFailure(409, "The record is too large to be sent from here");
      }
      return record;
    } catch (IOException e) {
      throw new CallFailure(503, "The record cannot be read: " + e.getMessage());
    }
  }

  private static @Nullable Integer partition(JsonNode wish, int partitions) throws CallFailure {
    JsonNode partition = wish.path("partition");
    if (partition.isNumber() && (partition.asInt() < 0 || partition.asInt() >= partitions)) {
      throw CallFailure.badRequest(
          "Partition "
              + partition
              + " does not exist. The topic has the partitions 0 to "
              + (partitions - 1));
    }
    return partition.isNumber() ? partition.asInt() : null;
  }

  private static @Nullable String text(JsonNode object, String name) {
    JsonNode value = object.path(name);
    return value.isNull() || value.isMissingNode() ? null : value.asText();
  }

  private static long size(ProducerRecord<byte[], byte[]> record) {
    long size = (long) length(record.key()) + length(record.value());
    for (Header header : record.headers()) {
      size += header.key().length() + length(header.value());
    }
    return size;
  }

  private static int length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }

  /// The same without the record's text; null if the command would be too long.
  private static @Nullable String copying(String topic, @Nullable String from, JsonNode wish)
      throws CallFailure {
    String filter = EditFilter.of(wish);
    if (from == null || filter.length() > MOST_IN_COMMAND) {
      return null;
    }
    Place at = at(wish);
    return new ShellCommand("consume", from)
            .option("-p", at.partition())
            .option("-o", at.offset() + ":" + (at.offset() + 1))
            .flag("--json")
        + " | jq -c "
        + ShellWords.word(filter)
        + " | "
        + Shell.produce(topic);
  }

  private Plan.Done send(Visitor visitor, ProducerRecord<byte[], byte[]> record)
      throws CallFailure {
    Map<String, Object> settings = Map.of("max.request.size", 1 << 30, "buffer.memory", 64L << 20);
    try (Producer<byte[], byte[]> producer = reading.clients().producer(settings)) {
      RecordMetadata written =
          reading
              .guard()
              .run(
                  visitor,
                  DelegatedAction.produce(record.topic(), "write a record"),
                  () -> Futures.get(producer.send(record)));
      return new Plan.Done(
          "Written to partition " + written.partition() + " at offset " + written.offset(), null);
    } catch (ApiException e) {
      throw new CallFailure(409, "The cluster refuses the record: " + e.getMessage());
    }
  }
}
