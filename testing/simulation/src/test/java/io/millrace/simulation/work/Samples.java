package io.millrace.simulation.work;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Repeated measurements of one operation.
///
/// The most expensive ones are discarded, because they contain the background work, such as
/// heartbeats and flushes, and the loading of classes.
final class Samples {

  private static final int TOP_SITES = 25;

  private final String name;
  private final int unitsPerSample;
  private final List<Map<String, long[]>> samples = new ArrayList<>();

  Samples(String name, int unitsPerSample) {
    this.name = name;
    this.unitsPerSample = unitsPerSample;
  }

  Samples take(int count, Runnable operation) {
    for (int i = 0; i < count; i++) {
      samples.add(Meter.measure(operation));
    }
    return this;
  }

  /// Discards a tenth.
  void print() {
    printCheapest(samples.size() - samples.size() / 10);
  }

  /// Prints each count per unit as `name.count=value`, and its top sites if they are wanted.
  void printCheapest(int sampleCount) {
    for (Count count : Count.values()) {
      List<Map<String, long[]>> kept =
          samples.stream()
              .sorted(Comparator.comparingLong(sample -> total(sample, count)))
              .limit(sampleCount)
              .toList();
      Map<String, Long> sites = new TreeMap<>();
      for (Map<String, long[]> sample : kept) {
        sample.forEach((site, work) -> sites.merge(site, work[count.ordinal()], Long::sum));
      }
      double units = (double) kept.size() * unitsPerSample;
      long sum = kept.stream().mapToLong(sample -> total(sample, count)).sum();
      System.out.printf(Locale.ROOT, "%s.%s=%.2f%n", name, count.key(), sum / units);
      if (CountingJvm.BY_SITE) {
        sites.entrySet().stream()
            .filter(site -> site.getValue() > 0)
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .limit(TOP_SITES)
            .forEach(site ->
                System.out.printf(
                    Locale.ROOT, "# %10.2f  %s%n", site.getValue() / units, site.getKey()));
      }
    }
  }

  private static long total(Map<String, long[]> sample, Count count) {
    return sample.values().stream().mapToLong(work -> work[count.ordinal()]).sum();
  }
}
