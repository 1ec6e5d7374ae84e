package io.millrace.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.client.CallFailure;
import io.millrace.console.figures.TopicShapes.Shape;
import io.millrace.console.figures.Traffic;
import io.millrace.console.group.GroupRow;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TopicOrderTest {

  private final List<Shape> topics =
      Stream.of("a", "b", "c", "d").map(name -> new Shape(name, 1, 1, 0, 0)).toList();
  private final TopicOrder order =
      new TopicOrder(new Traffic(), Map.of("b", behind(0), "d", behind(9_000)));

  private static GroupRow behind(long ms) {
    return new GroupRow(
        "billing", "Stable", "classic", List.of(), "1", true, "0", ms, null, null, null, 1);
  }

  private List<String> sorted(String by, boolean descending) throws CallFailure {
    return order.sort(topics, by, descending).stream().map(Shape::name).toList();
  }

  @Test
  void equalTopicsStayInTheOrderOfTheirNames() throws CallFailure {
    assertThat(sorted("lag", true)).containsExactly("d", "b", "a", "c");
    assertThat(sorted("lag", false)).containsExactly("a", "c", "b", "d");
    assertThat(sorted("size", true)).containsExactly("a", "b", "c", "d");
  }

  @Test
  void namesGoBackwardsToo() throws CallFailure {
    assertThat(sorted("name", true)).containsExactly("d", "c", "b", "a");
  }

  @Test
  void anUnknownOrderIsRefused() {
    assertThatThrownBy(() -> sorted("colour", false)).hasMessageContaining("name, rate, size");
  }
}
