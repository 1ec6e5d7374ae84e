package io.millrace.runtime.metrics;

import java.io.IOException;
import java.util.Locale;

/// Streams metrics in the Prometheus text exposition format 0.0.4, one line at a time.
public final class Exposition extends MetricSink {

  public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private final Appendable out;
  private final StringBuilder line = new StringBuilder();

  /// Collects the text in memory, for [#toString].
  public Exposition() {
    this(Names.STRIMZI, new StringBuilder());
  }

  public Exposition(Names names, Appendable out) {
    super(names);
    this.out = out;
  }

  @Override
  protected void onFamily(String name, MetricSink.Kind kind, String help) {
    line.append("# HELP ").append(name).append(' ').append(help);
    endLine();
    line.append("# TYPE ").append(name).append(' ').append(kind.name().toLowerCase(Locale.ROOT));
    endLine();
  }

  @Override
  protected void onSample(String name, Labels labels, double value) {
    startSample(name, labels);
    if (Double.isInfinite(value)) {
      line.append(value > 0 ? "+Inf" : "-Inf");
    } else if (value == Math.rint(value) && Math.abs(value) < 1e15) {
      line.append((long) value);
    } else {
      line.append(value);
    }
    endLine();
  }

  @Override
  protected void onIntegerSample(String name, Labels labels, long value) {
    startSample(name, labels);
    line.append(value);
    endLine();
  }

  private void startSample(String name, Labels labels) {
    line.append(name);
    for (int i = 0; i < labels.size(); i++) {
      String value =
          labels.value(i).replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
      line.append(i == 0 ? '{' : ',')
          .append(labels.name(i))
          .append("=\"")
          .append(value)
          .append('"');
    }
    line.append(labels.isEmpty() ? " " : "} ");
  }

  private void endLine() {
    try {
      out.append(line.append('\n'));
    } catch (IOException e) {
      throw new MetricSink.ClosedException(e);
    }
    line.setLength(0);
  }

  @Override
  public String toString() {
    return out.toString();
  }
}
