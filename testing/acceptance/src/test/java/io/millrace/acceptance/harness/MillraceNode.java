package io.millrace.acceptance.harness;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A Millrace node as a user starts it: `millrace cluster start --nodes 1 --dir DIR --json`, the
/// launcher script of the checkout unless `millrace.command` names another one.
final class MillraceNode implements Node {
  private final Path directory;
  private String bootstrap = "";
  private Optional<ProcessHandle> process = Optional.empty();

  MillraceNode(Path directory) {
    this.directory = directory;
  }

  @Override
  public void start(Map<String, String> settings) {
    String[] pairs = settings.entrySet().stream().map(Object::toString).toArray(String[]::new);
    LocalCluster cluster = LocalCluster.ofOne(directory, pairs);
    cluster.start();
    bootstrap = cluster.bootstrap();
    process = ProcessHandle.of(cluster.nodes().getFirst().path("pid").asLong());
    if (bootstrap.isEmpty() || process.isEmpty()) {
      throw new AssertionError(
          "bootstrap or the pid of a running process is missing in " + cluster.nodes());
    }
  }

  @Override
  public void stop() {
    Commands.run(List.of("cluster", "stop", "--dir", directory.toString())).expectSuccess();
    awaitGone();
  }

  @Override
  public void kill() {
    process.ifPresent(ProcessHandle::destroyForcibly);
    awaitGone();
  }

  @Override
  public boolean isAlive() {
    return process.map(ProcessHandle::isAlive).orElse(false);
  }

  @Override
  public String bootstrap() {
    return bootstrap;
  }

  private void awaitGone() {
    Await.untilTrue("the node's process is gone", () -> !isAlive());
  }
}
