package io.millrace.benchmark.broker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Injects disk faults into brokers through `faulty-disk.c`. Needs a C compiler.
public final class FaultyDisk {
  private static final String SOURCE = "faulty-disk.c";
  private final Path home;

  /// The brokers of one make share one fault.
  public FaultyDisk(BrokerUnderTest make) {
    home = make.logDirectory().resolveSibling("faulty-disk").toAbsolutePath();
  }

  /// Before the cluster starts.
  public BrokerCluster install(BrokerCluster cluster) throws IOException {
    Files.createDirectories(home);
    Files.writeString(home.resolve(SOURCE), Product.resource(SOURCE));
    Command.run(List.of("cc", "-O", "-shared", "-fPIC", "-o", "library.so", SOURCE), home);
    for (int id = 1; id <= cluster.size(); id++) {
      cluster
          .node(id)
          .addEnvironment(
              Map.of("LD_PRELOAD", home + "/library.so", "FAULTY_DISK", fault().toString()));
    }
    return cluster;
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
