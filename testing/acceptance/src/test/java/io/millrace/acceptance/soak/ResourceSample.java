package io.millrace.acceptance.soak;

import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The resource use of one node. CPU time, requests and faults are totals since its start.
///
/// @param boundedBytes the files of topics with a bounded size, locally and in the store
/// @param diskBytes all local files. Internal topics and the trash reach their bounds only after
///   days
record ResourceSample(
    long liveHeapBytes,
    long descriptors,
    long boundedBytes,
    long diskBytes,
    double cpuSeconds,
    long requests,
    long faults) {

  /// @param histogram receives the class histogram, which locates a leak
  static ResourceSample of(NodeProcess node, Path store, Path histogram) throws IOException {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    List<String> classes =
        Program.of(
                jcmd,
                Long.toString(node.running().handle().pid()),
                "GC.class_histogram",
                "-parallel=1")
            .run()
            .expectSuccess()
            .lines();
    Files.write(histogram, classes);
    String metrics;
    try (var in =
        URI.create("http://" + node.address("METRICS") + "/metrics").toURL().openStream()) {
      metrics = new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
    return new ResourceSample(
        (long) lastNumber(classes.getLast()) - fillerBytes(classes),
        (long) sum(metrics, "process_open_fds"),
        bytes(node.directory(), SoakLoad.BOUNDED) + bytes(store, ""),
        bytes(node.directory(), ""),
        sum(metrics, "process_cpu_seconds_total"),
        (long) sum(metrics, "kafka_network_requestmetrics_requests_total"),
        (long) sum(metrics, "millrace_handler_faults_total"));
  }

  ResourceSample plus(ResourceSample other) {
    return new ResourceSample(
        liveHeapBytes + other.liveHeapBytes,
        descriptors + other.descriptors,
        boundedBytes + other.boundedBytes,
        diskBytes + other.diskBytes,
        cpuSeconds + other.cpuSeconds,
        requests + other.requests,
        faults + other.faults);
  }

  /// The collector fills gaps with dead objects, which a histogram counts.
  private static long fillerBytes(List<String> histogram) {
    return histogram.stream()
        .filter(line -> line.contains("jdk.internal.vm.Filler"))
        .mapToLong(line -> Long.parseLong(line.strip().split(" +")[2]))
        .sum();
  }

  private static double sum(String metrics, String name) {
    return metrics
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToDouble(ResourceSample::lastNumber)
        .reduce(Double::sum)
        .orElseThrow(() -> new AssertionError("no metric " + name));
  }

  private static double lastNumber(String line) {
    return Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
  }

  private static long bytes(Path root, String pathPart) {
    return Suite.walk(root)
        .filter(path -> path.toString().contains(pathPart))
        .mapToLong(path -> path.toFile().length())
        .sum();
  }
}
