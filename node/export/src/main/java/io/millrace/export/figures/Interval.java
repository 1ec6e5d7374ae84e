package io.millrace.export.figures;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/// What happened between two readings of a node.
public record Interval(MetricSnapshot before, MetricSnapshot now) {

  public double seconds() {
    return Math.max(1, now.timeMs() - before.timeMs()) / 1e3;
  }

  /// How much the counters of this name that fit have grown.
  public double growth(String name, Predicate<Sample> fits) {
    return Math.max(0, now.sum(name, fits) - before.sum(name, fits));
  }

  /// The same a second.
  public double rate(String name, Predicate<Sample> fits) {
    return growth(name, fits) / seconds();
  }

  private record Bucket(double most, double count) {}

  /// The value below which `share` of a histogram's observations of this time are, taken to lie
  /// evenly within their bucket; NaN where there were none.
  ///
  /// @param name without `_bucket`
  public double quantile(String name, double share, Predicate<Sample> fits) {
    List<Bucket> buckets = new ArrayList<>();
    for (Sample sample : now.all(name + "_bucket")) {
      if (fits.test(sample)) {
        String most = sample.label("le");
        buckets.add(
            new Bucket(
                most.equals("+Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(most),
                growth(name + "_bucket", each -> each.labels().equals(sample.labels()))));
      }
    }
    buckets.sort(Comparator.comparingDouble(Bucket::most));
    double all = buckets.isEmpty() ? 0 : buckets.getLast().count();
    if (all == 0) {
      return Double.NaN;
    }
    double wanted = share * all;
    Bucket below = new Bucket(0, 0);
    for (Bucket bucket : buckets) {
      if (bucket.count() >= wanted) {
        return Double.isInfinite(bucket.most())
            ? below.most()
            : below.most()
                + (bucket.most() - below.most())
                    * (wanted - below.count())
                    / Math.max(1e-9, bucket.count() - below.count());
      }
      below = bucket;
    }
    return below.most();
  }
}
