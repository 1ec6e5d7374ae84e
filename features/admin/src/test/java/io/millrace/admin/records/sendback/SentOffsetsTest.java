package io.millrace.admin.records.sendback;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.Test;

class SentOffsetsTest {
  private static final long START = 9_000_000_123L;
  private static final long END = START + 100_000;

  private final Map<Long, OffsetAndMetadata> pages = new HashMap<>();
  private OffsetAndMetadata main = new OffsetAndMetadata(0);

  private SentOffsets stored() {
    var offsets = new SentOffsets(main);
    SentOffsets.listedPages(main)
        .forEach(
            it -> assertThat(offsets.load(it, Objects.requireNonNull(pages.get(it)))).isTrue());
    return offsets;
  }

  private void send(LongPredicate query) {
    SentOffsets offsets = stored();
    offsets.onLogStart(START);
    for (long from = START; from < END; from += 500) {
      var left =
          LongStream.range(from, from + 500).filter(it -> !query.test(it) && !offsets.contains(it));
      pages.putAll(offsets.add(from, from + 500, left.boxed().toList()));
      main = offsets.mainCommit();
      assertThat(main.metadata()).hasSizeLessThan(4_096);
    }
    assertThat(pages.values()).allMatch(it -> it.metadata().length() < 4_096);
  }

  @Test
  void storesAnySelectionExactlyWithinTheLimitOfMetadata() {
    send(it -> it % 2 == 0);
    send(it -> it % 7 == 0);

    SentOffsets offsets = stored();
    assertThat(
            LongStream.range(START, END + 10)
                .filter(it -> offsets.contains(it) != (it < END && (it % 2 == 0 || it % 7 == 0))))
        .isEmpty();

    send(_ -> true);
    assertThat(main).isEqualTo(new OffsetAndMetadata(END));
  }

  @Test
  void aFewMatchesNeedNoPage() {
    send(it -> it == START + 5);

    assertThat(main).isEqualTo(new OffsetAndMetadata(START, "9000000128-9000000129"));
    assertThat(pages).isEmpty();
  }
}
