package io.millrace.console.cluster;

import io.millrace.admin.client.CallFailure;
import io.millrace.console.figures.Rates;
import io.millrace.console.figures.TopicShapes.Shape;
import io.millrace.console.figures.Traffic;
import io.millrace.console.group.GroupRow;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Sorts the list of topics by one figure, so that only the rows of one page have to be made.
///
/// @param slowest the group that is furthest behind, by topic
record TopicOrder(Traffic traffic, Map<String, GroupRow> slowest) {

  private record Ranked(Shape topic, double figure) {}

  /// Topics with equal figures stay in the order of their names.
  List<Shape> sort(List<Shape> byName, @Nullable String by, boolean descending) throws CallFailure {
    if (by == null || by.equals("name")) {
      return descending ? byName.reversed() : byName;
    }
    ToDoubleFunction<Shape> figure = figure(by);
    Comparator<Ranked> order = Comparator.comparingDouble(Ranked::figure);
    return byName.stream()
        .map(topic -> new Ranked(topic, figure.applyAsDouble(topic)))
        .sorted(descending ? order.reversed() : order)
        .map(Ranked::topic)
        .toList();
  }

  private ToDoubleFunction<Shape> figure(String by) throws CallFailure {
    return switch (by) {
      case "count" -> topic -> orZero(traffic.recordCount(topic.name(), topic.partitions()));
      case "rate" -> this::rate;
      case "size" -> topic -> orZero(traffic.ofTopic(topic.name(), topic.partitions()).bytes());
      case "growth" ->
          topic -> orZero(traffic.ofTopic(topic.name(), topic.partitions()).bytesPerDay());
      case "lag" -> this::lagMs;
      default ->
          throw CallFailure.badRequest(
              "The parameter by must be name, rate, size, count, growth or lag");
    };
  }

  private double rate(Shape topic) {
    Rates rates = traffic.ofTopic(topic.name(), topic.partitions()).rates();
    return rates == null ? 0 : rates.in();
  }

  private double lagMs(Shape topic) {
    GroupRow group = slowest.get(topic.name());
    Long ms = group == null ? null : group.behindMs();
    return ms == null ? -1 : ms;
  }

  private static long orZero(@Nullable Long value) {
    return value == null ? 0 : value;
  }
}
