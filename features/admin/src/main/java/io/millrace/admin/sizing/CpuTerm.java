package io.millrace.admin.sizing;

/// A unit of work and its cost in CPU seconds. `docs/operate/sizing.md` gives the source of each
/// value.
public enum CpuTerm {
  /// A produce or fetch request, at one broker. Includes its first batch.
  REQUEST(82e-6),
  /// Each other batch of a produce request, on each replica.
  FURTHER_BATCH(27e-6),
  GB_WRITTEN(1.26),
  GB_SENT(0.37),
  /// In addition to [#REQUEST].
  TLS_REQUEST(57e-6),
  /// Encrypted or decrypted by a broker.
  GB_OF_TLS(1.64);

  private final double cpuSeconds;

  CpuTerm(double cpuSeconds) {
    this.cpuSeconds = cpuSeconds;
  }

  public double cpuSeconds() {
    return cpuSeconds;
  }
}
