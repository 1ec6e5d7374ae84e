package io.millrace.toolkit.load;

import io.millrace.admin.change.ClientConsent;
import io.millrace.admin.text.Counts;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.client.Brokers;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.load.checkout.Checkout;
import io.millrace.toolkit.load.client.Fleet;
import io.millrace.toolkit.load.client.LoadClients;
import io.millrace.toolkit.load.client.LoadShape;
import io.millrace.toolkit.load.client.Tally;
import io.millrace.toolkit.load.client.Verdict;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.jspecify.annotations.Nullable;

/// One load from the creation of its topic to the deletion. Its steps share the clients, and each
/// ends when all its records have been read. One thread runs it; any may call [#progress] and
/// [#close].
///
/// Its methods throw [CommandFailure] when the load cannot continue.
public final class LoadRun implements AutoCloseable {
  /// Replication factor of the topic, if the cluster has as many brokers.
  public static final int DEFAULT_REPLICAS = 3;

  private static final long SAMPLE_MS = 100;
  private static final double SHORT_STEP_SECONDS = 2.5;

  private final Map<String, Object> config;
  private final LoadShape shape;
  private final Duration timeout;
  private final Admin admin;
  private final LoadTopic topic;

  /// Created only for a checkout.
  private final LoadTopic invoices;

  private final LoadGroups groups;
  private final Timeline timeline = new Timeline();
  private final Tally tally = new Tally();
  private volatile @Nullable LoadClients fleet;
  private volatile String progress = "connecting";
  private volatile boolean isDeleted;
  private boolean hasStalled;
  private long stepStartMs;

  /// @param config the properties of a Kafka client
  /// @param timeout how long the load may make no progress
  public LoadRun(
      Map<String, Object> config, LoadShape shape, String topicPrefix, Duration timeout) {
    this.config = config;
    this.shape = shape;
    this.timeout = timeout;
    // A cluster may require consent to a deletion, also while one of its brokers is down.
    Map<String, Object> consenting = new HashMap<>(config);
    consenting.put(
        "client.id",
        ClientConsent.accepting(
            String.valueOf(config.getOrDefault("client.id", "")),
            List.of("loses-records", "unknown")));
    // The load's time-out also limits the requests that create and delete its topic.
    int timeoutMs = Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE);
    consenting.put("default.api.timeout.ms", timeoutMs);
    consenting.put("request.timeout.ms", timeoutMs);
    admin = Failures.call("client properties", () -> Admin.create(consenting));
    topic = new LoadTopic(admin, topicPrefix);
    invoices = new LoadTopic(admin, topicPrefix + "invoices-");
    groups = new LoadGroups(admin, topic.name(), shape.groups());
  }

  /// Half of the cores, which leaves the others to the kernel's network work.
  public static int defaultThreads() {
    return Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 16);
  }

  public String topic() {
    return topic.name();
  }

  /// Checks the cluster and this process, and creates the topic.
  ///
  /// @param replicas null for [#DEFAULT_REPLICAS], or fewer in a smaller cluster
  /// @param settings of the topic
  /// @return the replication factor
  public int createTopic(@Nullable Integer replicas, Map<String, String> settings) {
    int brokers = countBrokers();
    int factor = replicas == null ? Math.clamp(brokers, 1, DEFAULT_REPLICAS) : replicas;
    if (factor > brokers) {
      throw CommandFailure.failed(
          "a replication factor of %d needs as many brokers, and the cluster has %d"
              .formatted(factor, brokers),
          "start more brokers, or lower --replication-factor");
    }
    String minInSync = settings.getOrDefault("min.insync.replicas", "").strip();
    if (minInSync.matches("\\d{1,9}") && Integer.parseInt(minInSync) > factor) {
      throw CommandFailure.usage(
          "min.insync.replicas=%s exceeds the replication factor of %d"
              .formatted(minInSync, factor),
          "lower it, or raise --replication-factor");
    }
    String protocol = String.valueOf(config.get("security.protocol")).toUpperCase(Locale.ROOT);
    ClientResources.require(shape, brokers, protocol.contains("SSL"));
    progress = "creating topic " + topic.name();
    topic.create(shape.partitions(), factor, settings);
    if (shape.isCheckout()) {
      invoices.create(shape.partitions(), factor, settings);
    }
    return factor;
  }

  /// Includes stopped brokers, unless only one runs. The spread over racks puts replicas on them,
  /// so a topic with only two replicas would have too few in sync.
  private int countBrokers() {
    var brokers = Brokers.registered(String.valueOf(config.get("bootstrap.servers")), admin);
    int running = (int) brokers.stream().filter(broker -> !broker.isFenced()).count();
    return running < 2 ? running : brokers.size();
  }

  /// Returns when all clients are connected, all groups have formed, and all leaders serve fetches.
  public void connect(int threads) {
    TopicDescription described = awaitLeader(topic);
    LoadClients clients =
        shape.isCheckout()
            ? new Checkout(config, shape, topic.name(), awaitLeader(invoices).name())
            : new Fleet(config, described, shape, threads);
    fleet = clients;
    long progressNanos = System.nanoTime();
    long fewest = Long.MAX_VALUE;
    for (long unready = clients.unready(); unready > 0; unready = clients.unready()) {
      progress = "opening " + Counts.of(unready, "connection");
      if (unready < fewest) {
        fewest = unready;
        progressNanos = System.nanoTime();
      }
      pause(progressNanos, ExitCode.UNREACHABLE);
    }
  }

  private TopicDescription awaitLeader(LoadTopic created) {
    long startNanos = System.nanoTime();
    Optional<TopicDescription> described = created.describe();
    while (described.isEmpty()) {
      pause(startNanos, ExitCode.UNREACHABLE);
      described = created.describe();
    }
    return described.get();
  }

  public Step run(double rate, double seconds) {
    return run(rate, seconds, () -> false);
  }

  /// @param seconds the length of a confirming step
  /// @param listener gets each step when it ends
  public RateSearch.Result search(
      RateSearch search, double firstRate, double seconds, Consumer<Step> listener) {
    return search.run(
        firstRate,
        (rate, isLong) -> {
          double length = isLong ? seconds : Math.min(seconds, SHORT_STEP_SECONDS);
          Step step = runWithin(rate, length, search.targetMs());
          listener.accept(step);
          return step;
        });
  }

  /// Ends early once the p99 is certain to miss the target, which also spares the cluster.
  private Step runWithin(double rate, double seconds, double targetMs) {
    double allowedLate =
        0.01
            * batches(rate, seconds)
            * shape.batch().records()
            * Math.ceilDiv(shape.subscriptions(), shape.partitions());
    return run(rate, seconds, () -> tally.slowerThan(targetMs) > allowedLate);
  }

  private long batches(double rate, double seconds) {
    return Math.max(1, Math.round(rate * seconds / shape.batch().records()));
  }

  /// @param endsEarly called after each sample; it may read the [#timeline]
  public Step run(double rate, double seconds, BooleanSupplier endsEarly) {
    LoadClients clients = Objects.requireNonNull(fleet, "not connected");
    String label = Counts.grouped(Math.round(rate)) + " records/s";
    timeline.mark(label);
    tally.reset();
    long[] cpuBefore = clients.cpuNanos();
    long startNanos = System.nanoTime();
    stepStartMs = System.currentTimeMillis();
    clients.start(rate / shape.batch().records(), batches(rate, seconds));
    long progressNanos = startNanos;
    for (var backlog = new LoadClients.Backlog(true, false, 0); !backlog.isEmpty(); ) {
      pause(progressNanos, ExitCode.FAILED);
      long acknowledged = tally.acknowledged();
      long lag = backlog.lag();
      backlog = clients.backlog();
      sample(clients, label);
      if (tally.acknowledged() > acknowledged
          || (!backlog.isWaiting() && (backlog.lag() < lag || backlog.lag() == 0))) {
        progressNanos = System.nanoTime();
      }
      if (endsEarly.getAsBoolean()) {
        clients.cancel();
      }
    }
    long nanos = System.nanoTime() - startNanos;
    long[] cpu = clients.cpuNanos();
    long busiest =
        IntStream.range(0, cpu.length).mapToLong(i -> cpu[i] - cpuBefore[i]).max().orElse(0);
    return Step.of(rate, nanos / 1e9, tally, (double) busiest / nanos);
  }

  private void sample(LoadClients clients, String label) {
    clients.collect(interval -> {
      tally.add(interval);
      timeline.add(interval);
    });
    timeline.advance();
    progress =
        timeline
            .lastSecond()
            .map(second ->
                String.format(
                    Locale.ROOT,
                    "%s: %,.0f acknowledged in the last second, %s",
                    label,
                    second.acknowledged(),
                    Double.isNaN(second.p99Ms())
                        ? "none read"
                        : String.format(Locale.ROOT, "p99 %,.1f ms", second.p99Ms())))
            .orElse(label);
  }

  /// Waits for the next sample, unless the last progress is older than the time-out.
  private void pause(long progressNanos, int exitCode) {
    if (System.nanoTime() - progressNanos > timeout.toNanos()) {
      hasStalled = true;
      throw new CommandFailure(
          exitCode,
          "no progress for %d s (%s)%s"
              .formatted(
                  timeout.toSeconds(),
                  progress,
                  Optional.ofNullable(fleet)
                      .flatMap(LoadClients::lastProblem)
                      .map(problem -> "; the last error was from " + problem)
                      .orElse("")),
          "check the cluster and its advertised listeners, or raise --timeout");
    }
    try {
      Thread.sleep(SAMPLE_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure(ExitCode.FAILED, "interrupted", "", e);
    }
  }

  /// Commits the positions of the groups, and checks the stored offsets. Call it between steps.
  ///
  /// @return the number of commits so far
  public long commit() {
    LoadClients clients = Objects.requireNonNull(fleet, "not connected");
    progress = "committing offsets";
    for (long startNanos = System.nanoTime(); clients.flushCommits() > 0; ) {
      pause(startNanos, ExitCode.FAILED);
    }
    groups.requireCommitted(clients.endOffsets());
    return clients.commits();
  }

  /// A copy of the last step's latencies, with the wall-clock time of its start.
  public Histogram latencyMicros() {
    Histogram copy = tally.latencyMicros().copy();
    copy.setStartTimeStamp(stepStartMs);
    return copy;
  }

  /// The check of all steps so far. Call it between steps, or after [#stop].
  public Verdict verdict() {
    return fleet instanceof LoadClients clients
        ? clients.verdict(hasStalled)
        : new Verdict(0, 0, 0, 0, 0, 0);
  }

  public Timeline timeline() {
    return timeline;
  }

  public String progress() {
    return progress;
  }

  /// Disconnects the clients.
  public void stop() {
    if (fleet instanceof LoadClients clients) {
      clients.close();
    }
  }

  /// Whether [#close] has deleted the topic.
  public boolean isDeleted() {
    return isDeleted;
  }

  /// Stops the clients and deletes the topic and the groups.
  ///
  /// @throws CommandFailure if the topic may remain
  @Override
  public synchronized void close() {
    stop();
    progress = "deleting topic " + topic.name();
    try {
      if (topic.delete()) {
        isDeleted = true;
        groups.delete();
      }
      invoices.delete();
    } finally {
      admin.close(Duration.ZERO);
    }
  }
}
