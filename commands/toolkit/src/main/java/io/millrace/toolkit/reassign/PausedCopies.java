package io.millrace.toolkit.reassign;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.report.MetadataStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Warns once of each broker on which the copies of a reassignment pause for lack of space. It
/// never waits for a report, and ignores a failed one, such as Apache Kafka's.
final class PausedCopies {
  /// Each report involves all brokers.
  static final int POLLS_PER_REPORT = 15;

  private final Supplier<Future<ClusterReport<MetadataStatus>>> reports;
  private final Consumer<String> warn;
  private final Set<Integer> warned = new HashSet<>();
  private @Nullable Future<ClusterReport<MetadataStatus>> pending;
  private int polls;

  PausedCopies(Supplier<Future<ClusterReport<MetadataStatus>>> reports, Consumer<String> warn) {
    this.reports = reports;
    this.warn = warn;
  }

  void poll(Set<TopicPartition> moving) {
    if (pending == null) {
      pending = ++polls % POLLS_PER_REPORT == 0 ? reports.get() : null;
    } else if (pending.isDone()) {
      if (pending.state() == Future.State.SUCCESS) {
        pending.resultNow().brokers().forEach((broker, status) -> check(broker, status, moving));
      }
      pending = null;
    }
  }

  private void check(int broker, MetadataStatus status, Set<TopicPartition> moving) {
    List<TopicPartition> paused = status.pausedCopies().stream().filter(moving::contains).toList();
    if (!paused.isEmpty() && warned.add(broker)) {
      warn.accept(
          "The copies of %s are paused, because they do not fit on their disk of broker %s. Free disk space, or cancel them: millrace partition cancel"
              .formatted(paused, broker));
    }
  }
}
