package io.millrace.admin.health;

/// Whether the cluster could lose a region now, with every acknowledged record kept and every
/// partition writable.
///
/// @param survivable `yes`, `no` or `unknown`
public record RegionLoss(String region, String survivable) {
  static final String YES = "yes";
  static final String NO = "no";
  static final String UNKNOWN = "unknown";

  /// The result if part of the cluster was not checked.
  RegionLoss incomplete() {
    return survivable.equals(YES) ? new RegionLoss(region, UNKNOWN) : this;
  }
}
