package io.millrace.toolkit.probe;

import io.millrace.admin.change.ClientConsent;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.TerminalText;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.probe.Measurements.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;

/// Schedules the checks on the calling thread, and follows the cluster's brokers on another.
public final class Probe implements AutoCloseable {
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);
  private static final Duration WARM_UP_REFRESH_INTERVAL = Duration.ofMillis(300);

  /// After this, clients that have not succeeded yet count as failing.
  private static final Duration MAX_WARM_UP = Duration.ofSeconds(20);

  /// Checks that are overdue for longer are skipped: this machine was suspended.
  private static final Duration MAX_BACKLOG = Duration.ofMinutes(1);

  private static final Duration NOTE_INTERVAL = Duration.ofMinutes(1);

  /// @param interval between two records of a partition
  /// @param maxDelay after which a check fails; also the interval of commits
  public record Settings(String topic, String groupPrefix, Duration interval, Duration maxDelay) {}

  private final Map<String, Object> config;
  private final Settings settings;
  private final Consumer<String> notes;
  private final Measurements measurements;
  private final Admin admin;
  private final ProbeTopic topic;
  private final RecordChecks records;
  private final Map<String, CommitChecks> commits = new HashMap<>();
  private final Thread refresher;
  private volatile Map<String, Integer> coordinators = Map.of();

  private volatile @Nullable Exception refusal;
  private volatile boolean isWarm;
  private volatile boolean isClosed;
  private long nextNoteNs = System.nanoTime();

  /// Creates the topic if it is missing.
  ///
  /// @param notes gets an error of the clients, at most once a minute
  /// @throws CommandFailure if the cluster does not respond, or refuses
  public Probe(
      Map<String, Object> config,
      Settings settings,
      Measurements measurements,
      Consumer<String> notes) {
    this.config = config;
    this.settings = settings;
    this.notes = notes;
    this.measurements = measurements;
    // Added partitions move keys, for which a cluster may require consent.
    Map<String, Object> consenting = new HashMap<>(config);
    consenting.put(
        "client.id",
        ClientConsent.accepting(
            String.valueOf(config.get("client.id")), List.of("weakens-guarantee")));
    admin = Admin.create(consenting);
    topic = new ProbeTopic(admin, settings.topic);
    try {
      topic.describeOrCreate(brokers().size());
      records = new RecordChecks(config, settings.topic, measurements, this::onError);
    } catch (RuntimeException e) {
      admin.close(Duration.ZERO);
      throw e;
    }
    refresher = Thread.ofPlatform().name("probe-metadata").daemon().start(this::followBrokers);
  }

  /// Runs uncounted checks until each has succeeded once, so that the probe's own start is no
  /// outage.
  ///
  /// @throws CommandFailure if the user lacks a permission
  public void warmUp() throws InterruptedException {
    schedule(MAX_WARM_UP, () -> refusal != null || hasSucceeded());
    if (refusal instanceof Exception e) {
      throw CommandFailure.failed(
          String.valueOf(e.getMessage()),
          "the probe needs Read and Write on topic %s, and Read on the groups %s*"
              .formatted(settings.topic, settings.groupPrefix));
    }
    isWarm = true;
  }

  private boolean hasSucceeded() {
    return records.hasReadEachPartition()
        && !coordinators.isEmpty()
        && !coordinators.containsValue(-1)
        && commits.size() == coordinators.size()
        && commits.values().stream().allMatch(CommitChecks::hasCommitted);
  }

  /// Returns when all checks of that time have passed or failed.
  public void measure(Duration duration) throws InterruptedException {
    measurements.start(System.nanoTime());
    schedule(duration, () -> false);
    Thread.sleep(settings.maxDelay);
    measurements.settle(System.nanoTime());
  }

  private void schedule(Duration duration, BooleanSupplier endsEarly) throws InterruptedException {
    long ticksPerCommit = isWarm ? settings.maxDelay.dividedBy(settings.interval) : 1;
    long ticks = duration.dividedBy(settings.interval);
    long startNs = System.nanoTime();
    for (long tick = 0; tick < ticks && !endsEarly.getAsBoolean(); tick++) {
      long dueNs = startNs + tick * settings.interval.toNanos();
      Thread.sleep(Duration.ofNanos(dueNs - System.nanoTime()));
      if (System.nanoTime() - dueNs < MAX_BACKLOG.toNanos()) {
        records.send(dueNs);
        if (tick % ticksPerCommit == 0) {
          coordinators.forEach((group, broker) -> commit(group, broker, dueNs));
        }
      }
      measurements.settle(dueNs);
    }
  }

  private void commit(String group, int coordinator, long dueNs) {
    commits
        .computeIfAbsent(group, _ -> new CommitChecks(config, group, records, this::onError))
        .request(measurements.begin(coordinator, Operation.COMMIT, dueNs));
  }

  private void followBrokers() {
    try (var groups = new ProbeGroups(config, settings.groupPrefix)) {
      while (!isClosed) {
        try {
          refresh(groups);
        } catch (IOException | RuntimeException e) {
          note(e);
        }
        Thread.sleep(isWarm ? REFRESH_INTERVAL : WARM_UP_REFRESH_INTERVAL);
      }
    } catch (InterruptedException _) {
      // Closed.
    }
  }

  private void refresh(ProbeGroups groups) throws IOException, InterruptedException {
    List<Node> brokers = brokers();
    brokers.forEach(broker -> measurements.addBroker(broker.id()));
    coordinators = groups.refresh(brokers);
    List<TopicPartitionInfo> partitions = topic.describeOrCreate(brokers.size());
    measurements.setUncoveredBrokers(
        brokers.stream()
            .map(Node::id)
            .filter(id ->
                partitions.stream().noneMatch(it -> it.leader() != null && it.leader().id() == id))
            .sorted()
            .toList());
    topic.extend(partitions, brokers, Set.copyOf(coordinators.values()), this::note);
  }

  private List<Node> brokers() {
    return List.copyOf(Failures.await("brokers", admin.describeCluster().nodes()));
  }

  private void onError(Exception error) {
    if (error instanceof AuthorizationException && !isWarm) {
      refusal = error;
    } else {
      note(error);
    }
  }

  private synchronized void note(Exception error) {
    if (!isClosed && System.nanoTime() - nextNoteNs >= 0) {
      nextNoteNs = System.nanoTime() + NOTE_INTERVAL.toNanos();
      notes.accept(TerminalText.oneLine(String.valueOf(error.getMessage())));
    }
  }

  @Override
  public void close() {
    isClosed = true;
    refresher.interrupt();
    commits.values().forEach(CommitChecks::close);
    records.close();
    admin.close(Duration.ZERO);
  }
}
