package io.millrace.replication.region;

/// Routes for a broker that has no peers.
public final class NoRoutes {
  private NoRoutes() {}

  public static RegionRoutes create() {
    return new RegionRoutes(null, _ -> null);
  }
}
