package io.millrace.server.balancer;

import io.millrace.metadata.config.Capability;
import io.millrace.metadata.controller.DiskSurveys;
import io.millrace.peer.Peers;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Timer;
import io.millrace.runtime.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Collects the disk usage of all running brokers once, from their heartbeats ([DiskSurveys]).
///
/// Kafka and releases before 0.8 only answer DescribeLogDirs. The other brokers ask them, with the
/// credentials that brokers have for each other. The controller itself does that only while no
/// broker can report. Confined to its loop.
final class DiskSurvey {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSurvey.class);

  /// A [DirectorySurvey], and the heartbeats before and after it.
  private static final long TIMEOUT_NANOS = 20_000_000_000L;

  private final World world;
  private final Peers peers;
  private final EventLoop loop;
  private final DiskSurveys heartbeats;
  private final long id;
  private final Consumer<Map<Integer, DescribeLogDirsResponseData>> onEnd;
  private final Map<Integer, DescribeLogDirsResponseData> responses = new TreeMap<>();
  private final Timer timeout;
  private int pending;
  private boolean ended;

  /// @param onEnd receives the responses by broker, on the loop
  DiskSurvey(
      World world,
      Peers peers,
      EventLoop loop,
      DiskSurveys heartbeats,
      Consumer<Map<Integer, DescribeLogDirsResponseData>> onEnd) {
    this.world = world;
    this.peers = peers;
    this.loop = loop;
    this.heartbeats = heartbeats;
    this.id = world.clock().nanos();
    this.onEnd = onEnd;
    this.timeout = loop.schedule(TIMEOUT_NANOS, this::end);
  }

  /// The running brokers that cannot report themselves.
  static List<Integer> earlierBrokers(MetadataImage image) {
    return running(image, false);
  }

  private static List<Integer> running(MetadataImage image, boolean reporting) {
    return new TreeMap<>(image.cluster().brokers())
        .values().stream()
            .filter(it -> !it.fenced() && !it.inControlledShutdown())
            .filter(it -> Capability.DISK_REPORTS.isIn(it) == reporting)
            .map(BrokerRegistration::id)
            .toList();
  }

  void start(MetadataImage image) {
    List<Integer> reporters = running(image, true);
    List<Integer> earlier = earlierBrokers(image);
    pending = Math.max(1, reporters.size());
    if (reporters.isEmpty()) {
      new DirectorySurvey(peers, world.internalLoop()).ask(image, earlier, this::add);
    }
    for (int i = 0; i < reporters.size(); i++) {
      List<Integer> brokers = new ArrayList<>(List.of(reporters.get(i)));
      Stream.iterate(i, it -> it < earlier.size(), it -> it + reporters.size())
          .forEach(it -> brokers.add(earlier.get(it)));
      heartbeats.ask(
          reporters.get(i),
          new DiskSurveys.Request(id, brokers),
          report -> world.workers().execute(() -> add(decode(report))));
    }
  }

  private static Map<Integer, DescribeLogDirsResponseData> decode(ByteBuffer report) {
    try {
      return DiskReporter.decode(report);
    } catch (RuntimeException e) {
      LOG.warn("Balancer: a broker's report of its disks is malformed", e);
      return Map.of();
    }
  }

  /// Any thread.
  private void add(Map<Integer, DescribeLogDirsResponseData> report) {
    loop.execute(() -> {
      if (!ended) {
        responses.putAll(report);
        if (--pending == 0) {
          end();
        }
      }
    });
  }

  /// Ends the survey with the responses so far. Idempotent.
  void end() {
    if (!ended) {
      ended = true;
      timeout.cancel();
      heartbeats.cancel(id);
      onEnd.accept(responses);
    }
  }
}
