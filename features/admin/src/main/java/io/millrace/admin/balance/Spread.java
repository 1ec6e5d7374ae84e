package io.millrace.admin.balance;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// How well a partition's replicas are spread. Greater is better; earlier components matter more.
///
/// @param regions distinct regions; 0 in a cluster with plain racks
/// @param coversLeaderRegion false if the topic prefers a leader region that has no replica
/// @param crossRegionPairs pairs of replicas in different regions, which ranks 2+2+1 above 3+1+1
/// @param racks distinct racks or zones
record Spread(int regions, boolean coversLeaderRegion, int crossRegionPairs, int racks)
    implements Comparable<Spread> {
  private static final Comparator<Spread> ORDER =
      Comparator.comparingInt(Spread::regions)
          .thenComparing(Spread::coversLeaderRegion)
          .thenComparingInt(Spread::crossRegionPairs)
          .thenComparingInt(Spread::racks);

  /// @param regions one entry for each replica that has a region
  static Spread of(List<String> regions, boolean coversLeaderRegion, int racks) {
    int distinct = 0;
    int pairs = 0;
    for (int i = 0; i < regions.size(); i++) {
      int same = Collections.frequency(regions.subList(0, i), regions.get(i));
      distinct += same == 0 ? 1 : 0;
      pairs += i - same;
    }
    return new Spread(distinct, coversLeaderRegion, pairs, racks);
  }

  /// The reason for a move that improves this spread to `better`.
  String reasonFor(Spread better) {
    if (better.coversLeaderRegion && !coversLeaderRegion) {
      return "the preferred leader region has no replica";
    }
    return better.crossRegionPairs > crossRegionPairs
        ? "replicas are uneven across regions"
        : "two replicas are in the same rack";
  }

  @Override
  public int compareTo(Spread other) {
    return ORDER.compare(this, other);
  }
}
