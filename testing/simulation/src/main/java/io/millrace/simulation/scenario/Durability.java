package io.millrace.simulation.scenario;

/// The brokers' setting at their first start. Topics may override it, and steps may change it.
public enum Durability {
  /// `write.caching=true`: an acknowledged record is in the page caches of the in-sync replicas.
  PAGE_CACHE,
  /// The default: it is on their devices.
  FSYNC
}
