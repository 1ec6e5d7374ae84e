package io.millrace.trash.feature;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RestorePlacementTest {
  /// Each digit is a broker, and spaces separate partitions. Brokers 1 and 2 share a rack.
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "copies stay and leaders rotate, 3, 0, 3, 123 123, 123 231, 3, 0",
    "a lost copy is replaced in another rack, 3, 0, 2, 1, 13, 1, 0",
    "a cordoned broker is avoided, 4, 1, 3, 123 234, 234 342, 2, 0",
    "a cordoned broker has the only copy, 3, 1, 1, 1 2, 1 2, 1, 1",
    "the other brokers are too few, 3, 1, 3, 123, 231, 3, 1",
    "no reassignment names a cordoned broker, 3, 1, 3, 123 2, 23 23, 1, 1"
  })
  void placesReplicas(
      String name,
      int brokers,
      int cordoned,
      int factor,
      String copies,
      String replicas,
      int initial,
      int notes) {
    RestorePlacement placement =
        RestorePlacement.of(
            parse(copies),
            factor,
            IntStream.rangeClosed(1, brokers)
                .mapToObj(id ->
                    new RestorePlacement.Broker(
                        id, "rack" + Math.max(2, id), false, id == cordoned))
                .toList());

    assertThat(placement.replicas()).as(name).isEqualTo(parse(replicas));
    assertThat(placement.initialReplicas()).isEqualTo(initial);
    assertThat(placement.notes()).hasSize(notes);
  }

  private static List<List<Integer>> parse(String text) {
    return Stream.of(text.split(" "))
        .map(it -> it.chars().mapToObj(digit -> digit - '0').toList())
        .toList();
  }
}
