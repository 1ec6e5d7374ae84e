package io.millrace.management.audit;

import io.millrace.admin.text.ShellCommand;
import io.millrace.peer.BrokerClient;
import io.millrace.peer.Leaders;
import io.millrace.peer.NoResponseException;
import io.millrace.peer.Peers;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The audit log as records of a topic. This node sends to the leader of one partition, so that its
/// events stay in order: one request after the other, each with all that waits. A request whose
/// answer is lost is sent again, so that an event may be there twice.
///
/// While the topic is missing or nobody leads it, events wait, up to [#MOST_WAITING] bytes. Further
/// ones are lost and counted, and so is what the topic refuses. State belongs to one connection
/// loop.
public final class AuditTopic {
  static final int MOST_WAITING = 4 << 20;

  private static final Logger LOG = LoggerFactory.getLogger("io.millrace.server.audit.AuditTopic");

  /// Less than the largest batch that any topic takes by default.
  private static final int MOST_AT_ONCE = 256 << 10;

  private static final int TIMEOUT_MS = 10_000;

  private static final long RETRY_NANOS = 1_000_000_000L;

  private final World world;
  private final EventLoop loop;
  private final BrokerClient brokers;
  private final Supplier<MetadataImage> image;
  private final String name;
  private final int nodeId;
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicLong lost = new AtomicLong();

  private final ArrayDeque<SimpleRecord> lines = new ArrayDeque<>();
  private boolean busy;
  private boolean complained;
  private boolean closed;

  /// @param peers the way to brokers
  /// @param image the cluster as this node sees it
  public AuditTopic(
      World world, Peers peers, Supplier<MetadataImage> image, String name, int nodeId) {
    this.world = world;
    this.loop = world.internalLoop();
    this.brokers = new BrokerClient(peers, "audit-" + nodeId, image, loop, TIMEOUT_MS);
    this.image = image;
    this.name = name;
    this.nodeId = nodeId;
  }

  /// Takes a line. Any thread.
  void add(String line) {
    byte[] bytes = line.getBytes(StandardCharsets.UTF_8);
    if (waiting.addAndGet(bytes.length) > MOST_WAITING) {
      waiting.addAndGet(-bytes.length);
      lost.incrementAndGet();
      return;
    }
    SimpleRecord entry = new SimpleRecord(world.clock().wallMs(), bytes);
    loop.execute(() -> {
      lines.add(entry);
      if (!busy) {
        send();
      }
    });
  }

  /// Events that did not fit.
  long lost() {
    return lost.get();
  }

  private void send() {
    busy = !lines.isEmpty() && !closed;
    if (!busy) {
      return;
    }
    TopicImage topic = image.get().topics().getTopic(name);
    if (topic == null) {
      retry("there is no such topic: " + new ShellCommand("topic create", name));
      return;
    }
    int partition = nodeId % topic.partitions().size();
    var id = new TopicIdPartition(topic.id(), partition, name);
    if (Leaders.of(image.get(), id) == Leaders.NONE) {
      retry("its partition " + partition + " has no leader");
      return;
    }
    List<SimpleRecord> sent = new ArrayList<>();
    int bytes = 0;
    for (SimpleRecord line : lines) {
      bytes += line.value().remaining();
      if (bytes > MOST_AT_ONCE) {
        break;
      }
      sent.add(line);
    }
    var records = MemoryRecords.withRecords(Compression.NONE, sent.toArray(SimpleRecord[]::new));
    brokers.onComplete(
        brokers.produce(id, records, TIMEOUT_MS),
        response -> onResponse(sent.size(), Errors.forCode(response.errorCode())),
        failure -> retry(NoResponseException.reason(failure)));
  }

  private void onResponse(int sent, Errors error) {
    if (error.exception() instanceof RetriableException) {
      retry(error.name());
      return;
    }
    if (error == Errors.NONE) {
      complained = false;
    } else {
      lost.addAndGet(sent);
      complain("The topic {} refuses audit events: {}", error.name());
    }
    for (int i = 0; i < sent; i++) {
      waiting.addAndGet(-lines.remove().value().remaining());
    }
    send();
  }

  private void retry(String why) {
    complain("Audit events for the topic {} are delayed: {}", why);
    loop.schedule(RETRY_NANOS, this::send);
  }

  /// Once, until events flow again.
  private void complain(String text, String why) {
    if (!complained) {
      complained = true;
      LOG.warn(text, name, why);
    }
  }

  void close() {
    loop.execute(() -> {
      closed = true;
      brokers.close();
    });
  }
}
