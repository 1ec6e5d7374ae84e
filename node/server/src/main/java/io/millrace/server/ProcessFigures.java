package io.millrace.server;

import io.millrace.runtime.Clock;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import io.millrace.runtime.metrics.Names;
import io.millrace.runtime.real.ProcessUse;
import java.lang.management.ManagementFactory;
import java.util.SortedMap;

/// This process, by the names of Prometheus' Java client; and what each thread, the event loops
/// among them, has worked.
///
/// Asks the system when it is scraped, so that nothing is counted on the way.
final class ProcessFigures implements MetricSource {

  private final ThreadTimes threadTimes = new ThreadTimes();
  private final IdleLoops idleLoops;

  /// @param loops how many serve connections
  ProcessFigures(Clock clock, int loops) {
    idleLoops = new IdleLoops(clock, loops);
  }

  @Override
  public void write(MetricSink out) {
    if (ManagementFactory.getOperatingSystemMXBean()
        instanceof com.sun.management.UnixOperatingSystemMXBean system) {
      out.single(
          "process_cpu_seconds_total",
          Kind.COUNTER,
          "CPU time of this process.",
          system.getProcessCpuTime() / 1e9);
      out.single(
          "process_open_fds",
          Kind.GAUGE,
          "Open files and sockets.",
          system.getOpenFileDescriptorCount());
      out.single(
          "process_max_fds",
          Kind.GAUGE,
          "The limit on open files and sockets.",
          system.getMaxFileDescriptorCount());
    }
    out.single(
        "process_start_time_seconds",
        Kind.GAUGE,
        "When this process started, seconds since 1970.",
        ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3);
    use(out, ProcessUse.now());
    threads(out);
  }

  private static void use(MetricSink out, ProcessUse use) {
    if (use.residentBytes() >= 0) {
      out.single(
          "process_resident_memory_bytes",
          Kind.GAUGE,
          "Resident memory, including mapped files.",
          use.residentBytes());
    }
    if (use.readBytes() >= 0) {
      out.single(
          "kafka_server_kafkaserver_linux_disk_read_bytes",
          Kind.COUNTER,
          "Bytes read from disk by this process.",
          use.readBytes());
      out.single(
          "kafka_server_kafkaserver_linux_disk_write_bytes",
          Kind.COUNTER,
          "Bytes written to disk by this process.",
          use.writtenBytes());
    }
  }

  private void threads(MetricSink out) {
    SortedMap<String, Double> worked = threadTimes.read();
    out.family(
        "millrace_thread_cpu_seconds_total",
        Kind.COUNTER,
        "CPU time by thread; loops are the threads that serve connections.");
    worked.forEach((name, value) -> out.sample(value, "thread", name));
    double idle = idleLoops.share(worked);
    // The same threads are Kafka's network processors and its request handlers.
    String percent = out.names() == Names.STRIMZI ? "_percent" : "percent";
    out.single(
        "kafka_network_socketserver_networkprocessoravgidle" + percent,
        Kind.GAUGE,
        "Idle fraction of the event loops, over the last one to two minutes.",
        idle);
    out.single(
        "kafka_server_kafkarequesthandlerpool_requesthandleravgidle"
            + (out.names() == Names.STRIMZI ? "_percent" : "percent_oneminuterate"),
        Kind.GAUGE,
        "Idle fraction of the event loops, which also handle requests.",
        idle);
  }
}
