package io.millrace.server.management;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.admin.report.ConnectFailure;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import io.millrace.network.management.OperationRegistry;
import io.millrace.replication.Partitions;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.ReadAnswer;
import io.millrace.replication.partition.ReadRequest;
import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.MetadataImage;

/// Serves `connect-failures` from the partitions of Connect's status topics that this broker leads.
/// The broker never calls a worker, whose REST port may be on another host's loopback.
public record ConnectReports(
    Partitions partitions, Supplier<MetadataImage> image, Executor workers) {
  private static final int MAX_BYTES = 16 << 20;
  private static final int READ_BYTES = 1 << 20;
  private static final int MAX_FAILURES = 1_000;

  public void register(OperationRegistry registry) {
    registry.perBrokerRows(
        ConnectFailure.OPERATION, _ -> report(), row -> row.statusPartition().topic());
  }

  private CompletionStage<List<ConnectFailure>> report() {
    List<Partition> led = new ArrayList<>();
    for (String name :
        image.get().topics().topicsByName().keySet().stream()
            .filter(this::isStatusTopic)
            .sorted()
            .toList()) {
      HostedTopic topic = partitions.table().topic(name);
      for (int i = 0; topic != null && i < topic.bound(); i++) {
        Partition partition = topic.partition(i);
        if (partition != null && partition.isLeader()) {
          led.add(partition);
        }
      }
    }
    return led.isEmpty()
        ? CompletableFuture.completedFuture(List.of())
        : CompletableFuture.supplyAsync(
            () ->
                led.stream()
                    .flatMap(each -> new Scan(each).run().stream())
                    .limit(MAX_FAILURES)
                    .toList(),
            workers);
  }

  private boolean isStatusTopic(String name) {
    return ConnectFailure.isStatusTopic(name)
        && TopicConfig.CLEANUP_POLICY_COMPACT.equals(
            image
                .get()
                .configs()
                .configProperties(new ConfigResource(ConfigResource.Type.TOPIC, name))
                .getProperty(TopicConfig.CLEANUP_POLICY_CONFIG));
  }

  /// Reads one partition. Blocks.
  private static final class Scan {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern KEY =
        Pattern.compile("status-(?:connector-(.{1,1000})|task-(.{1,1000})-(\\d{1,9}))");

    private final Partition partition;
    private final Map<String, ConnectFailure> failures = new TreeMap<>();
    private long decodedBytes;

    Scan(Partition partition) {
      this.partition = partition;
    }

    Collection<ConnectFailure> run() {
      try {
        long offset = partition.logStartOffset();
        for (long end = partition.highWatermark(); offset < end; ) {
          ByteBuffer bytes = read(offset);
          offset = end;
          for (RecordBatch batch : MemoryRecords.readableRecords(bytes.duplicate()).batches()) {
            if (!batch.isControlBatch()
                && !apply(bytes.slice(bytes.position(), batch.sizeInBytes()))) {
              return failures.values();
            }
            bytes.position(bytes.position() + batch.sizeInBytes());
            offset = batch.nextOffset();
          }
        }
        return failures.values();
      } catch (IOException | UnreadableBatchException e) {
        throw new KafkaStorageException(
            "cannot read " + partition.topicPartition() + ": " + e.getMessage(), e);
      }
    }

    private ByteBuffer read(long offset) throws IOException {
      var request = new ReadRequest();
      request.fetchOffset = offset;
      request.maxBytes = READ_BYTES;
      request.minOneBatch = true;
      var answer = new ReadAnswer();
      partition.read(request, answer);
      try {
        answer.error().maybeThrow();
        if (answer.bytes() > MAX_BYTES || answer.remoteWaitMs() > 0) {
          throw new IOException("a batch is too large, or in remote storage");
        }
        ByteBuffer bytes = ByteBuffer.allocate(answer.bytes());
        FileSlice slice = answer.slice();
        if (slice != null) {
          slice.file().read(bytes, slice.position());
        }
        return bytes.flip();
      } finally {
        answer.release();
      }
    }

    /// @return false if the records show that the topic only has a similar name
    private boolean apply(ByteBuffer batch) throws IOException, UnreadableBatchException {
      try (RecordStream records = RecordStream.open(batch, MAX_BYTES)) {
        for (Record record = records.nextWhole(READ_BYTES);
            record != null;
            record = records.nextWhole(READ_BYTES)) {
          String key = record.hasKey() ? Utils.utf8(record.key()) : "";
          if (decodedBytes == 0 && !key.startsWith("status-")) {
            return false;
          }
          decodedBytes += record.sizeInBytes();
          if (decodedBytes > MAX_BYTES) {
            throw new IOException(
                "it exceeds 16 MiB; lower its segment.bytes so that it is compacted");
          }
          failures.remove(key);
          Matcher id = KEY.matcher(key);
          if (id.matches() && record.hasValue()) {
            onStatus(id, Utils.utf8(record.value()));
          }
        }
      }
      return true;
    }

    private void onStatus(Matcher id, String value) {
      JsonNode status;
      try {
        status = JSON.readTree(value);
      } catch (JsonProcessingException _) {
        return; // Workers ignore such a record, too.
      }
      if (status.path("state").asText().equals("FAILED")) {
        boolean task = id.group(1) == null;
        failures.put(
            id.group(),
            new ConnectFailure(
                partition.topicPartition(),
                id.group(task ? 2 : 1),
                task ? Integer.valueOf(id.group(3)) : null,
                status.path("worker_id").asText(),
                ConnectFailure.rootCause(status.path("trace").asText(""))));
      }
    }
  }
}
