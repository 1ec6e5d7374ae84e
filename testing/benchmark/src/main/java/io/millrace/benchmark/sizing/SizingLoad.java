package io.millrace.benchmark.sizing;

import io.millrace.benchmark.keyed.KeyedLoad;
import java.util.Locale;

/// The rows `size-fit-*`, which vary the model's terms separately, and `size-check-*`, which take
/// no part in the fit.
public enum SizingLoad {
  FIT_REQUESTS(new KeyedLoad(3_000, 100, 3, 3, 1, 3, false)),
  FIT_BATCHES(new KeyedLoad(8_000, 100, 200, 3, 1, 1, false)),
  FIT_WRITES(new KeyedLoad(8_000, 4_000, 12, 3, 1, 1, false)),
  FIT_READS(new KeyedLoad(8_000, 4_000, 12, 1, 4, 1, false)),
  FIT_TLS(new KeyedLoad(8_000, 4_000, 12, 1, 1, 1, true)),
  FIT_FOLLOWER_TLS(new KeyedLoad(5_000, 4_000, 12, 3, 1, 1, true)),
  FIT_SMALL_TLS(new KeyedLoad(4_000, 500, 60, 3, 1, 1, true)),
  CHECK_PRODUCTION(KeyedLoad.PRODUCTION),
  CHECK_TWO_REPLICAS(new KeyedLoad(10_000, 2_000, 48, 2, 3, 1, false));

  final KeyedLoad load;

  SizingLoad(KeyedLoad load) {
    this.load = load;
  }

  public String rowName() {
    return "size-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  boolean isFitted() {
    return name().startsWith("FIT_");
  }
}
