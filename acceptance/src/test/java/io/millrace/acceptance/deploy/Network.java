package io.millrace.acceptance.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Network namespaces on a bridge, without a route to anything else. Each has all ports to itself.
final class Network implements AutoCloseable {
  static final String GATEWAY = "10.77.0.1";

  /// Namespaces that a killed test run leaves behind expire.
  private static final String HOLD = "ip link set lo up && echo up && exec sleep 3600";

  private final Path directory = Suite.scratchDirectory("network");
  private final Map<String, String> addresses = new TreeMap<>();
  private final List<Host> hosts = new ArrayList<>();

  /// One namespace, which lives as long as its process.
  record Host(String address, Program.Running holder) {
    Program inside(Program program) {
      String pid = Long.toString(holder.handle().pid());
      return program.behind(List.of("nsenter", "-t", pid, "-U", "-n", "--preserve-credentials"));
    }

    Program shell(String script) {
      return inside(Program.ofSystem("sh", "dash", "-ec", script));
    }
  }

  Network() throws IOException {
    hold(GATEWAY, Program.ofSystem("unshare", "util-linux", "-rn", "sh", "-c", HOLD));
    String bridge = "ip link add name br0 up address 02:00:00:00:00:01 type bridge";
    gateway().shell(bridge + "; ip address add " + GATEWAY + "/24 dev br0").run().expectSuccess();
    resolve("localhost", "127.0.0.1");
  }

  Host gateway() {
    return hosts.getFirst();
  }

  /// Adds a host with a new address.
  Host add(String name) throws IOException {
    Program unshare = Program.ofSystem("unshare", "util-linux", "-n", "sh", "-c", HOLD);
    Host host = hold("10.77.0." + (hosts.size() + 1), gateway().inside(unshare));
    String link = "ip link add name v%d up master br0 type veth peer name eth0 netns %d";
    gateway().shell(link.formatted(hosts.size(), host.holder.handle().pid())).run().expectSuccess();
    host.shell("ip link set eth0 up; ip address add " + host.address + "/24 dev eth0")
        .run()
        .expectSuccess();
    resolve(name, host.address);
    return host;
  }

  private Host hold(String address, Program program) {
    Program.Running holder = program.start();
    hosts.add(new Host(address, holder));
    Await.untilTrue("a namespace", () -> holder.out().contains("up") || !holder.isAlive());
    assertThat(holder.isAlive()).as(holder.err()).isTrue();
    return hosts.getLast();
  }

  /// Sets the address of a name in all containers; null removes the name.
  void resolve(String name, String address) throws IOException {
    addresses.compute(name, (_, _) -> address);
    var lines = addresses.entrySet().stream().map(it -> it.getValue() + " " + it.getKey()).toList();
    Path next = Files.write(directory.resolve("next"), lines);
    Files.move(next, directory.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
  }

  /// Has the file `hosts`.
  Path directory() {
    return directory;
  }

  @Override
  public void close() {
    hosts.forEach(host -> host.holder.close());
    Suite.delete(directory);
  }
}
