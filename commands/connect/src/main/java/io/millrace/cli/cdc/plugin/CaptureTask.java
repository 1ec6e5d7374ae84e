package io.millrace.cli.cdc.plugin;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs one [CaptureSession] after another. Debezium would reconnect by itself, but without
/// checking that the database still has the history that the topics reflect.
public final class CaptureTask extends SourceTask {
  private static final Logger LOG = LoggerFactory.getLogger(CaptureTask.class);
  private static final Duration RECONNECT_BACKOFF = Duration.ofSeconds(2);

  private final TopicCatalog topics = new TopicCatalog();
  private final Deque<SourceRecord> pending = new ArrayDeque<>();
  private Map<String, String> config = Map.of();
  private volatile @Nullable CaptureSession session;

  @Override
  public void start(Map<String, String> properties) {
    config = properties;
    try {
      session = CaptureSession.open(config, context);
    } catch (RetriableException e) {
      LOG.warn("{} will connect later: {}", config.get("name"), e.getMessage());
    }
  }

  @Override
  public List<SourceRecord> poll() throws InterruptedException {
    if (pending.isEmpty()) {
      pending.addAll(read());
    }
    // A TRUNCATE starts a batch, because the records before it may create its topic.
    List<SourceRecord> batch = new ArrayList<>(pending.size());
    if (!pending.isEmpty() && Truncates.isTruncate(pending.getFirst())) {
      batch.addAll(Truncates.toAllPartitions(pending.getFirst(), topics, config));
      pending.removeFirst();
    }
    while (!pending.isEmpty() && !Truncates.isTruncate(pending.getFirst())) {
      batch.add(pending.removeFirst());
    }
    if (config.containsKey("transforms.outbox.type")) {
      batch.forEach(OutboxTopics::replaceNullType);
    }
    return batch;
  }

  private List<SourceRecord> read() throws InterruptedException {
    try {
      CaptureSession current = session;
      if (current == null) {
        Thread.sleep(RECONNECT_BACKOFF);
        current = CaptureSession.open(config, context);
        session = current;
      }
      return current.poll();
    } catch (RetriableException e) {
      LOG.warn("{} will reconnect: {}", config.get("name"), e.getMessage());
      closeSession();
      var heartbeats = new Heartbeats(config);
      Map<String, Object> offset = context.offsetStorageReader().offset(heartbeats.partition());
      return List.of(heartbeats.create(offset, "it has no connection to its database"));
    }
  }

  @Override
  public void commit() throws InterruptedException {
    CaptureSession current = session;
    if (current != null) {
      current.commit();
    }
  }

  @Override
  public void stop() {
    try (topics) {
      closeSession();
    }
  }

  private void closeSession() {
    try (var _ = session) {
      session = null;
    }
  }

  @Override
  public String version() {
    return "1";
  }
}
