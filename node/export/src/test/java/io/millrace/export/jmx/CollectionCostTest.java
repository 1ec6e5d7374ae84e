package io.millrace.export.jmx;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CollectionCostTest {
  private static final CollectionCost SLOW =
      new CollectionCost(SECONDS.toNanos(4), SECONDS.toNanos(1));

  @Test
  void oneSlowCollectionDelaysNothing() {
    assertThat(SLOW.freshNanos(CollectionCost.NONE)).isEqualTo(MILLISECONDS.toNanos(500));
    assertThat(SLOW.periodNanos(CollectionCost.NONE)).isEqualTo(SECONDS.toNanos(5));
  }

  @Test
  void twoSlowCollectionsLengthenThePauses() {
    assertThat(SLOW.freshNanos(SLOW)).isEqualTo(SECONDS.toNanos(10));
    assertThat(SLOW.periodNanos(SLOW)).isEqualTo(SECONDS.toNanos(60));
  }
}
