package io.millrace.acceptance.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/// Takes the place of the cluster's DNS: a hosts file that all pods mount.
final class PodNames {
  private final Map<String, String> addresses = new TreeMap<>(Map.of("localhost", "127.0.0.1"));
  private final Path file;
  private int assigned;

  PodNames(Path directory) {
    file = directory.resolve("hosts");
  }

  /// Gives a name a new address in podman's default network.
  String add(String name) throws IOException {
    String address = "10.88.1." + ++assigned;
    resolve(name, address);
    return address;
  }

  /// Null removes the name.
  void resolve(String name, String address) throws IOException {
    addresses.compute(name, (_, _) -> address);
    Files.write(
        file, addresses.entrySet().stream().map(it -> it.getValue() + " " + it.getKey()).toList());
  }

  Path file() {
    return file;
  }
}
