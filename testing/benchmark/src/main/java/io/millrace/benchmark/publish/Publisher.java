package io.millrace.benchmark.publish;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.FloorBroker;
import io.millrace.benchmark.broker.KafkaBroker;
import io.millrace.benchmark.row.Scale;
import io.millrace.benchmark.row.Trial;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs rows within a time limit, and publishes each when it ends.
///
/// Each row is planned to end when its seconds and those of all earlier rows are over. So the time
/// that a row saves goes to later ones, and after a slow row they get shorter warm-ups and fewer
/// rounds.
public final class Publisher {
  /// Leaves time to end the last row within 45 minutes.
  static final Duration LIMIT = Duration.ofSeconds(44 * 60 + 30);

  /// In multiples of a row's planned seconds.
  private static final int ROW_LIMIT = 2;

  private static final Duration TURN_LIMIT = Duration.ofSeconds(100);
  private static final double RUN_SECONDS = 4;
  private static final double QUICK_RUN_SECONDS = 1;
  private static final double MIN_WARM_UP_SHARE = 0.5;
  private static final double KAFKA_WARM_UP_FACTOR = 2;
  private static final double FLOOR_WARM_UP_FACTOR = 0.5;

  /// @param start of the command
  /// @param maxWarmUpSeconds null for each row's own
  /// @param maxNoise the share of the machine that other work may take in a run that counts
  public record Settings(
      Instant start,
      boolean isQuick,
      int runs,
      @Nullable Integer maxWarmUpSeconds,
      double maxNoise) {}

  private final List<BrokerUnderTest> brokers;
  private final Settings settings;
  private final Scale scale;
  private Instant planned;

  public Publisher(List<BrokerUnderTest> brokers, Settings settings) {
    this.brokers = brokers;
    this.settings = settings;
    scale = Scale.QUICK.withSeconds(settings.isQuick ? QUICK_RUN_SECONDS : RUN_SECONDS);
    planned = settings.start;
  }

  public void run(List<PublishedRow> rows, Publication publication) throws IOException {
    for (var nodes : rows.stream().map(PublishedRow::nodes).distinct().toList()) {
      try (var clusters = new Clusters(nodes)) {
        for (PublishedRow row : rows.stream().filter(it -> it.nodes().equals(nodes)).toList()) {
          publication.add(run(row.among(rows), clusters));
        }
      }
    }
  }

  private RowResult run(PublishedRow row, Clusters clusters) {
    Instant now = Instant.now();
    planned = planned.plusSeconds(row.seconds());
    long available = Duration.between(now, planned).toSeconds();
    System.err.printf(
        "bench: %-13s begins after %d s, with %d s of its planned %d s%n",
        row.name(), Duration.between(settings.start, now).toSeconds(), available, row.seconds());
    double share = Math.clamp((double) available / row.seconds(), MIN_WARM_UP_SHARE, 1);
    List<Entrant> entrants =
        brokers.stream()
            .filter(it -> row.brokers().contains(it.name()))
            .map(it ->
                new Entrant(
                    row, new Trial(row.name(), it, scale), clusters, warmUpSeconds(row, it, share)))
            .toList();
    // A quick look is for checking that the rows work, also on a busy machine.
    Instant rowEnd = now.plusSeconds((long) ROW_LIMIT * row.seconds());
    Instant deadline =
        settings.isQuick
            ? now.plus(LIMIT)
            : Collections.min(List.of(rowEnd, settings.start.plus(LIMIT)));
    Instant lastRound = Collections.min(List.of(planned, deadline));
    var limits =
        new Turns.Limits(settings.runs, settings.maxNoise, lastRound, deadline, TURN_LIMIT);
    return new Turns(row, entrants, limits).run();
  }

  private double warmUpSeconds(PublishedRow row, BrokerUnderTest broker, double share) {
    if (settings.maxWarmUpSeconds instanceof Integer seconds) {
      return seconds;
    }
    double factor =
        switch (broker.name()) {
          case KafkaBroker.NAME -> KAFKA_WARM_UP_FACTOR;
          case FloorBroker.NAME -> FLOOR_WARM_UP_FACTOR;
          default -> 1;
        };
    return settings.isQuick ? 0 : share * factor * row.warmUpSeconds();
  }
}
