package io.millrace.benchmark.queue;

import io.millrace.benchmark.load.Background;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.proc.OtherWork;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.utils.Utils;

/// The longest pause of a key in a rolling restart: from when its record is sent and its previous
/// one has been processed, until a worker has it.
///
/// One key is so busy that it nearly always has a lock. Each other key has a single record.
public final class OrderedRestart {
  private static final byte[] BUSY = Utils.utf8("busy");
  private static final int WORKERS = 4;
  private static final Duration INTERVAL = Duration.ofMillis(50);
  private static final Duration JOB = Duration.ofMillis(40);

  private final Set<Long> processed = new HashSet<>();
  private long sent;
  private long busyNanos = System.nanoTime();
  private long busyPauseNanos;
  private long otherPauseNanos;

  private OrderedRestart() {}

  public static Measurement run(Trial run) throws IOException {
    return new OrderedRestart().measure(run);
  }

  private Measurement measure(Trial run) throws IOException {
    Topic topic = run.topic(1);
    OtherWork otherWork = new OtherWork();
    try (var group = new OrderedWorkers(run, topic, WORKERS, "1ms", this::process)) {
      try (var producer = new Background("producer", stopped -> produce(topic, stopped))) {
        Waits.until("the first job", () -> group.accepted() > 0);
        Waits.sleepSeconds(run.scale().seconds());
        Waits.until("the end of the backlog", () -> backlog() < 10);
        forgetPauses();
        for (int id = 1; id <= run.cluster().size(); id++) {
          run.cluster().restart(id);
          topic.cluster().awaitNodes(run.cluster().size());
          topic.awaitInSync();
          topic.awaitPreferredLeaders(Duration.ofMillis(250));
          Waits.sleepSeconds(run.scale().seconds());
          producer.check();
        }
      }
      for (long left = backlog(); left > 0; left = backlog()) {
        long before = left;
        Waits.until("the remaining jobs", () -> group.accepted() > 0 && backlog() < before);
      }
    }
    return result(otherWork.share());
  }

  private void produce(Topic topic, BooleanSupplier stopped) {
    try (var producer = topic.client().producer()) {
      for (long i = 0; !stopped.getAsBoolean(); i++) {
        for (byte[] key : new byte[][] {BUSY, Utils.utf8("key-" + i)}) {
          byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(System.nanoTime()).array();
          onSent();
          var _ = producer.send(new ProducerRecord<>(topic.name(), key, value));
        }
        Waits.sleep(INTERVAL);
      }
    }
  }

  private boolean process(ConsumerRecord<byte[], byte[]> record) {
    boolean busy = Arrays.equals(record.key(), BUSY);
    onDelivery(record.offset(), busy, ByteBuffer.wrap(record.value()).getLong());
    // Without the job's time, the busy key catches up after a pause.
    Waits.sleep(busy && backlog() < 10 ? JOB : Duration.ZERO);
    return true;
  }

  private synchronized void onDelivery(long offset, boolean busy, long sentNanos) {
    long now = System.nanoTime();
    if (!processed.add(offset)) {
      return;
    }
    if (busy) {
      busyPauseNanos = Math.max(busyPauseNanos, now - Math.max(sentNanos, busyNanos));
      busyNanos = now;
    } else {
      otherPauseNanos = Math.max(otherPauseNanos, now - sentNanos);
    }
  }

  private synchronized void onSent() {
    sent++;
  }

  private synchronized long backlog() {
    return sent - processed.size();
  }

  private synchronized void forgetPauses() {
    busyPauseNanos = 0;
    otherPauseNanos = 0;
  }

  private synchronized Measurement result(double foreign) {
    return new Measurement(
        Map.of(
            Metric.GAP_MAX_MS,
            otherPauseNanos / 1e6,
            Metric.LOCKED_GAP_MAX_MS,
            busyPauseNanos / 1e6),
        foreign,
        "%,d records processed, each key in order".formatted(sent));
  }
}
