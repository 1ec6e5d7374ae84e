package io.millrace.admin.sizing;

/// A unit of work and its cost in CPU seconds. `docs/scaling.md` gives the source of each value.
public enum CpuTerm {
  /// Includes the request's first batch.
  REQUEST(19.7e-6),
  /// Each other batch of a request, on each replica. The value is that of a whole request.
  FURTHER_BATCH(19.7e-6),
  GB_WRITTEN(1.26),
  GB_SENT(0.37),
  /// At a listener.
  GB_OF_TLS(2.6),
  /// At the follower's end of a connection.
  GB_OF_FOLLOWER_TLS(10.4);

  /// Measured loads took up to this many times the unit costs, TLS excluded.
  static final double MARGIN = 3.3;

  private final double cpuSeconds;

  CpuTerm(double cpuSeconds) {
    this.cpuSeconds = cpuSeconds;
  }

  public double cpuSeconds() {
    return cpuSeconds;
  }

  boolean hasMargin() {
    return this != GB_OF_TLS && this != GB_OF_FOLLOWER_TLS;
  }
}
