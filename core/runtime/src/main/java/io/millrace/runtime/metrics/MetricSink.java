package io.millrace.runtime.metrics;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/// Receives metric families, each once and with all of its samples. Not thread-safe.
public abstract class MetricSink {

  /// The type of a family.
  public enum Kind {
    COUNTER,
    GAUGE,
    HISTOGRAM,
    SUMMARY
  }

  /// The sink accepts no more samples, for example because the scraper has disconnected.
  public static final class ClosedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    ClosedException(IOException cause) {
      super(cause);
    }
  }

  private final Names names;
  private final Set<String> families = new HashSet<>();
  private String family = "";

  protected MetricSink(Names names) {
    this.names = names;
  }

  protected abstract void onFamily(String name, Kind kind, String help);

  /// @param name the family's name, followed by the sample's suffix if it has one
  protected abstract void onSample(String name, Labels labels, double value);

  /// Override if integers above 2^53 must stay exact.
  protected void onIntegerSample(String name, Labels labels, long value) {
    onSample(name, labels, (double) value);
  }

  /// The naming scheme for Kafka's metrics.
  public final Names names() {
    return names;
  }

  /// Starts a family; its samples follow.
  ///
  /// @throws IllegalStateException if the family has already been written
  public final MetricSink family(String name, Kind kind, String help) {
    if (!families.add(name)) {
      throw new IllegalStateException("duplicate metric family " + name);
    }
    family = name;
    onFamily(name, kind, help);
    return this;
  }

  /// Writes a family with one unlabelled sample.
  public final void single(String name, Kind kind, String help, double value) {
    family(name, kind, help).sample(value);
  }

  /// Starts a family of counters that Kafka registers as `…PerSec`.
  ///
  /// @param name without that suffix
  public final MetricSink meter(String name, String help) {
    return family(names.meter(name), Kind.COUNTER, help);
  }

  /// Whether the family has been written.
  public final boolean has(String name) {
    return families.contains(name);
  }

  /// @param labels alternating names and values
  public final MetricSink sample(double value, String... labels) {
    onSample(family, Labels.of(labels), value);
    return this;
  }

  /// Writes a sample whose name has a suffix, such as `_bucket`.
  public final MetricSink sampleOf(String suffix, double value, String... labels) {
    onSample(family + suffix, Labels.of(labels), value);
    return this;
  }

  /// Writes a sample with labels that several families share.
  public final void sampleAt(Labels labels, long value) {
    onIntegerSample(family, labels, value);
  }
}
