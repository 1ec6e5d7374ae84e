package io.millrace.export.delivery;

import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import java.util.List;
import java.util.function.ToLongFunction;

/// What an [Outbox] has done since the start.
///
/// @param to the other side
/// @param sent items that it has
/// @param dropped items for which there was no room or no time
/// @param refused items that it did not want
/// @param waitingBytes about what still waits
public record Delivered(String to, long sent, long dropped, long refused, long waitingBytes) {

  /// The sum of two queues of one destination.
  public static Delivered sum(String to, Delivered a, Delivered b) {
    return new Delivered(
        to,
        a.sent + b.sent,
        a.dropped + b.dropped,
        a.refused + b.refused,
        a.waitingBytes + b.waitingBytes);
  }

  /// As metrics of the node.
  public static void write(MetricSink out, List<Delivered> all) {
    family(
        out,
        all,
        "sent_total",
        Kind.COUNTER,
        "Log lines and metrics that the receiver accepted.",
        Delivered::sent);
    family(
        out,
        all,
        "dropped_total",
        Kind.COUNTER,
        "Log lines and metrics dropped because the queue was full.",
        Delivered::dropped);
    family(
        out,
        all,
        "refused_total",
        Kind.COUNTER,
        "Log lines and metrics that the receiver rejected.",
        Delivered::refused);
    family(
        out,
        all,
        "waiting_bytes",
        Kind.GAUGE,
        "Memory used by queued log lines and metrics.",
        Delivered::waitingBytes);
  }

  private static void family(
      MetricSink out,
      List<Delivered> all,
      String name,
      Kind kind,
      String help,
      ToLongFunction<Delivered> of) {
    out.family("millrace_export_" + name, kind, help);
    all.forEach(each -> out.sample(of.applyAsLong(each), "to", each.to()));
  }
}
