package io.millrace.benchmark.publish;

import io.millrace.benchmark.row.Nodes;
import io.millrace.benchmark.row.PacedLoad;
import io.millrace.benchmark.row.Row;
import io.millrace.benchmark.row.Trial;
import java.util.List;
import java.util.function.Function;

/// A row of the publication.
///
/// @param summary names the load in the README
/// @param nodes consecutive rows with the same ones share a cluster, which compiles its code once
/// @param seconds its planned part of the publication, including the start of new nodes
/// @param warmUpSeconds the longest warm-up of a Millrace; 0 for none
public record PublishedRow(
    String name,
    String summary,
    String title,
    Nodes nodes,
    List<String> brokers,
    Workload workload,
    int seconds,
    int warmUpSeconds,
    List<Figure> figures) {

  /// The clients of a row, which stay connected between a broker's turns.
  sealed interface Workload {}

  /// @param fullRate the common rate is this one, halved as often as needed
  record Paced(double fullRate, Function<Trial, PacedLoad> clients) implements Workload {}

  record Fixed(int maxRuns, Row clients) implements Workload {}

  /// A row's warm-up relies on the earlier rows of its cluster. If `due` lacks one, the row gets
  /// that row's warm-up too, for each broker and once more for Kafka's longer one.
  PublishedRow among(List<PublishedRow> due) {
    int skippedSeconds =
        PublishedRows.ALL.stream()
            .takeWhile(it -> !it.equals(this))
            .filter(it -> warmUpSeconds > 0 && it.nodes.equals(nodes) && !due.contains(it))
            .mapToInt(PublishedRow::warmUpSeconds)
            .max()
            .orElse(0);
    return new PublishedRow(
        name,
        summary,
        title,
        nodes,
        brokers,
        workload,
        seconds + (brokers.size() + 1) * skippedSeconds,
        warmUpSeconds + skippedSeconds,
        figures);
  }

  boolean shows(Step step) {
    return figures.stream().anyMatch(it -> it.step() == step);
  }
}
