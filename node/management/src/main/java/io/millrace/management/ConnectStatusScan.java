package io.millrace.management;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.admin.api.JsonLimits;
import io.millrace.admin.report.ConnectFailure;
import io.millrace.log.codec.RecordStream;
import io.millrace.log.codec.UnreadableBatchException;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.ReadRequest;
import io.millrace.replication.partition.ReadResult;
import io.millrace.runtime.FileSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/// Reads the latest states in one partition of a Connect status topic. Blocks.
final class ConnectStatusScan {
  private static final int MAX_BYTES = 16 << 20;
  private static final int READ_BYTES = 1 << 20;

  /// A killed worker leaves RUNNING behind, and a stopped one UNASSIGNED.
  private static final Set<String> ACTIVE_STATES = Set.of("RUNNING", "RESTARTING", "UNASSIGNED");

  private static final int MAX_STATUS_TOKENS = 1_000;
  private static final ObjectMapper JSON = new ObjectMapper(JsonLimits.factory(MAX_STATUS_TOKENS));
  private static final Pattern KEY =
      Pattern.compile("status-(?:connector-(.{1,1000})|task-(.{1,1000})-(\\d{1,9}))");

  private final Partition partition;
  private final Map<String, ConnectFailure> failures = new TreeMap<>();
  private final Set<String> activeConnectors = new TreeSet<>();
  private final Map<String, String> runningTasks = new TreeMap<>();
  private long decodedBytes;

  ConnectStatusScan(Partition partition) {
    this.partition = partition;
  }

  Collection<ConnectFailure> run() {
    try {
      long offset = partition.logStartOffset();
      for (long end = partition.highWatermark(); offset < end; ) {
        ByteBuffer bytes = read(partition, offset);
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

  /// Call after [#run].
  boolean hasActiveConnectors() {
    return !activeConnectors.isEmpty();
  }

  /// The connectors with a running task. Call after [#run].
  Collection<String> runningConnectors() {
    return runningTasks.values();
  }

  static ByteBuffer read(Partition partition, long offset) throws IOException {
    var request = new ReadRequest();
    request.fetchOffset = offset;
    request.maxBytes = READ_BYTES;
    request.minOneBatch = true;
    var answer = new ReadResult();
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
        runningTasks.remove(key);
        activeConnectors.remove(key);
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
    String state = status.path("state").asText();
    boolean task = id.group(1) == null;
    if (!task && ACTIVE_STATES.contains(state)) {
      activeConnectors.add(id.group());
    } else if (task && state.equals("RUNNING")) {
      runningTasks.put(id.group(), id.group(2));
    } else if (state.equals("FAILED")) {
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
