package io.millrace.benchmark.broker;

import io.millrace.benchmark.proc.DiskWork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Injects disk faults and delays into brokers through `faulty-disk.c`. Needs a C compiler.
public final class FaultyDisk {
  private static final String SOURCE = "faulty-disk.c";
  private final BrokerUnderTest make;
  private final Path home;

  /// The brokers of one make share one fault.
  public FaultyDisk(BrokerUnderTest make) {
    this.make = make;
    home = make.logDirectory().resolveSibling("faulty-disk").toAbsolutePath();
  }

  /// Before the cluster starts.
  public BrokerCluster install(BrokerCluster cluster) throws IOException {
    String library = compile();
    for (int id = 1; id <= cluster.size(); id++) {
      cluster
          .node(id)
          .addEnvironment(Map.of("LD_PRELOAD", library, "FAULTY_DISK", fault().toString()));
    }
    return cluster;
  }

  /// Gives each node of this make a disk of its own, and counts its syncs. Before they start.
  ///
  /// @param operationsPerSecond 0 for no limit
  public void emulate(int syncMs, int operationsPerSecond) throws IOException {
    make.addEnvironment(
        Map.of(
            "LD_PRELOAD",
            compile(),
            "DISK_SYNC_MICROS",
            Long.toString(1_000L * syncMs),
            "DISK_OPERATIONS",
            Integer.toString(operationsPerSecond),
            DiskWork.SYNC_COUNTS,
            home.toString()));
  }

  /// Running nodes may have mapped the library, so it is written once.
  private String compile() throws IOException {
    Path library = Files.createDirectories(home).resolve("library.so");
    if (!Files.exists(library)) {
      Files.writeString(home.resolve(SOURCE), Product.resource(SOURCE));
      Command.run(List.of("cc", "-O", "-shared", "-fPIC", "-o", "library.so", SOURCE), home);
    }
    return library.toString();
  }

  /// @param delay of each call of that kind; zero makes them hang
  public void inject(String kind, Duration delay, Path directory) throws IOException {
    Files.writeString(fault(), kind + " " + delay.toNanos() / 1_000 + " " + directory.toRealPath());
  }

  public void repair() throws IOException {
    Files.deleteIfExists(fault());
  }

  private Path fault() {
    return home.resolve("fault");
  }
}
