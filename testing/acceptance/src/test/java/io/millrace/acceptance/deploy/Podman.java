package io.millrace.acceptance.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A podman with its own storage, socket, mounts and network namespace, and with the image built.
/// Its containers have no route to the machine's network. Only builds use that, for `apt-get`.
final class Podman implements AutoCloseable {
  static final Path DISTRIBUTION =
      Suite.basedir().resolve("../../commands/cli/target/dist").normalize();
  static final Path RESOURCES = Suite.basedir().resolve("src/test/resources/deploy");
  static final String BASE = "localhost/base:latest";
  static final String IMAGE = "localhost/millrace:latest";

  /// The address at which containers reach the programs of [#onHost].
  static final String HOST = "10.77.0.1";

  private static final Duration BUILD_TIME = Duration.ofMinutes(15);

  /// Not below `target`: the paths of sockets must be short.
  private final Path directory = Files.createTempDirectory("podman");

  private final Program.Running namespaces;
  private Program.Running service;

  /// Podman records its leased addresses below `/run`, where those of an interrupted run would
  /// block the next.
  Podman() throws IOException {
    String hold =
        """
        mkdir -p /run/containers; mount -t tmpfs tmpfs /run/containers
        ip link set lo up; ip address add %s dev lo
        echo up; exec tail -f /dev/null --pid=$PPID
        """;
    namespaces =
        Program.ofSystem("unshare", "util-linux", "-mn", "sh", "-ec", hold.formatted(HOST)).start();
  }

  /// @param storage where images are kept; those that it has are not built again
  private void configure(String storage) throws IOException {
    Files.writeString(
        directory.resolve("containers.conf"),
        Files.readString(RESOURCES.resolve("containers.conf"))
            .replace("DIRECTORY", directory.toString()));
    Files.writeString(
        directory.resolve("storage.conf"),
        "[storage]\ndriver='overlay'\ngraphroot='%s'\nrunroot='%s/run'\n"
            .formatted(storage, directory));
  }

  /// Builds the images and serves the Docker API. Does nothing the second time.
  Podman start() throws IOException {
    if (service != null) {
      return this;
    }
    Await.untilTrue(
        "the namespaces", () -> namespaces.out().contains("up") || !namespaces.isAlive());
    assertThat(namespaces.isAlive()).as("containers need root: %s", namespaces.err()).isTrue();
    configure(System.getProperty("acceptance.images", directory + "/storage"));
    if (lacks(BASE)) {
      importBase();
    }
    if (lacks(IMAGE)) {
      build(IMAGE, DISTRIBUTION, "container/Containerfile");
    }
    service = command("system", "service", "--time=0", "unix://" + socket()).start();
    Await.untilTrue("podman's socket", () -> Files.exists(socket()));
    return this;
  }

  private boolean lacks(String image) {
    return command("image", "exists", image).run().exitCode() != 0;
  }

  private void importBase() {
    String tar = Suite.target().resolve("base-image.tar").toString();
    if (!Files.exists(Path.of(tar))) {
      Program.ofSystem(
              "bash", "bash", RESOURCES + "/base-image", tar, System.getProperty("java.home"))
          .within(BUILD_TIME)
          .run()
          .expectSuccess();
    }
    String path = "ENV PATH=/opt/java/openjdk/bin:/usr/sbin:/usr/bin:/sbin:/bin";
    run("import", "-c", "ENV JAVA_HOME=/opt/java/openjdk", "-c", path, tar, BASE);
  }

  void build(String image, Path context, String file) {
    podman(
            "build",
            "--pull=never",
            "--network=host",
            "--ulimit=nofile=20000:20000",
            "--ulimit=nproc=4096:4096",
            "--build-arg=BASE=" + BASE,
            "--tag=" + image,
            "--file=" + context.resolve(file),
            context.toString())
        .within(BUILD_TIME)
        .run()
        .expectSuccess();
  }

  private Program podman(String... arguments) {
    return enter("--mount", Program.ofSystem("podman", "podman", arguments))
        .with("CONTAINERS_CONF", directory + "/containers.conf")
        .with("CONTAINERS_STORAGE_CONF", directory + "/storage.conf")
        .behind(List.of("env", "-u", "CONTAINER_HOST", "-u", "CONTAINER_CONNECTION"));
  }

  private Program enter(String namespace, Program program) {
    return program.behind(List.of("nsenter", "--target=" + namespaces.handle().pid(), namespace));
  }

  /// A program of the machine, in the network namespace that has the published ports.
  Program onHost(Program program) {
    return enter("--net", program);
  }

  Program command(String... arguments) {
    return onHost(podman(arguments));
  }

  /// The output of a podman command, which must succeed.
  String run(String... arguments) {
    return command(arguments).run().expectSuccess().out();
  }

  void compose(Path file, String arguments) {
    onHost(Program.ofSystem("docker-compose", "docker-compose", arguments.split(" ")))
        .with("COMPOSE_FILE", file.toString())
        .with("DOCKER_HOST", "unix://" + socket())
        .with("DOCKER_CONFIG", directory + "/docker")
        .run()
        .expectSuccess();
  }

  Path socket() {
    return directory.resolve("podman.sock");
  }

  /// An empty directory that is deleted with the storage.
  Path newVolume() throws IOException {
    return Files.createTempDirectory(directory, "volume");
  }

  void removeContainers() {
    if (service != null) {
      Await.untilAsserted(
          "no container is left", () -> run("rm", "--all", "--force", "--time=0", "--volumes"));
    }
  }

  @Override
  public void close() {
    for (Program.Running process : new Program.Running[] {service, namespaces}) {
      if (process != null) {
        process.close();
        process.handle().onExit().join();
      }
    }
    // Podman's cleanup processes may still be writing.
    Await.untilAsserted("the storage is deleted", () -> Suite.delete(directory));
  }
}
