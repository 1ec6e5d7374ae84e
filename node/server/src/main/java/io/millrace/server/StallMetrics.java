package io.millrace.server;

import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.runtime.real.LoopStalls;
import io.millrace.runtime.real.RealWorld;
import java.util.List;

/// The [LoopStalls] of the loops that serve connections and heartbeats.
record StallMetrics(RealWorld world) implements MetricSource {
  @Override
  public void write(MetricSink out) {
    List<LoopStalls.Summary> loops = world.stalls();
    out.family(
        "millrace_loop_stalls_total",
        Kind.COUNTER,
        "Times that an event loop did not poll its sockets for 10 ms or more.");
    loops.forEach(loop -> out.sample(loop.count(), "thread", loop.thread()));
    out.family(
        "millrace_loop_stall_max_seconds",
        Kind.GAUGE,
        "The longest stall of an event loop in the last one to two minutes, or 0.");
    loops.forEach(loop -> out.sample(loop.longestNanos() / 1e9, "thread", loop.thread()));
  }
}
