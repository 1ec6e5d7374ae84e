package io.millrace.replication.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Counters outlive the partitions that counted.
class TrafficBookTest {

  private final TrafficBook book = new TrafficBook();

  /// A partition that has taken in so many records, of 10 bytes each.
  private static TrafficBook.Source partition(long records) {
    return () -> new TrafficTotals(records, 10 * records, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
  }

  private TrafficBook.Source hosted(String topic, long records) {
    TrafficBook.Source partition = partition(records);
    book.onHosted(topic, partition);
    return partition;
  }

  private long all() {
    return book.read().all().recordsIn();
  }

  private long of(String topic) {
    return book.read().byTopic().getOrDefault(topic, TrafficTotals.NONE).recordsIn();
  }

  @Test
  void whatADeletedTopicCountedStaysInTheSum() {
    TrafficBook.Source orders = hosted("orders", 3);
    hosted("payments", 4);
    assertThat(all()).isEqualTo(7);
    book.onLeft("orders", orders);
    assertThat(book.read().byTopic()).containsOnlyKeys("payments");
    assertThat(all()).isEqualTo(7);
    assertThat(book.read().all().bytesIn()).isEqualTo(70);
  }

  @Test
  void aTopicKeepsItsFiguresWhileAndAfterItsPartitionsLeave() {
    TrafficBook.Source first = hosted("orders", 3);
    TrafficBook.Source second = hosted("orders", 4);
    book.onLeft("orders", first);
    assertThat(of("orders")).isEqualTo(7);
    book.onLeft("orders", second);
    assertThat(book.read().byTopic()).isEmpty();
    hosted("orders", 1);
    assertThat(of("orders")).isEqualTo(8);
    assertThat(all()).isEqualTo(8);
  }

  @Test
  void aPartitionLeavesOnce() {
    TrafficBook.Source orders = hosted("orders", 3);
    book.onLeft("orders", orders);
    book.onLeft("orders", orders);
    assertThat(all()).isEqualTo(3);
  }

  @Test
  void namesAreForgottenSomeDayAndFiguresAreNot() {
    book.onLeft("orders", hosted("orders", 3));
    book.onLeft("payments", hosted("payments", 5));
    for (int i = 1; i < TrafficBook.REMEMBERED; i++) {
      book.onLeft("topic-" + i, hosted("topic-" + i, 1));
    }
    hosted("orders", 1);
    hosted("payments", 1);
    assertThat(of("orders")).isEqualTo(1);
    assertThat(of("payments")).isEqualTo(6);
    assertThat(all()).isEqualTo(3 + 5 + 2 + TrafficBook.REMEMBERED - 1);
  }
}
