package io.millrace.acceptance.links;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.ecosystem.DatabaseServer;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OpenSearchServer;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The database, the index and the processes of the commerce example in one region.
final class ShopRegion implements AutoCloseable {
  static final Path EXAMPLE = Suite.basedir().resolve("../../examples/commerce");
  static final String PASSWORD = "secret";

  final String name;
  final Path worker = Suite.scratchDirectory("connect");
  final List<Program.Running> processes = new ArrayList<>();
  final DatabaseServer database;
  private final OpenSearchServer search;

  ShopRegion(String name, DatabaseServer database, OpenSearchServer search) throws IOException {
    this.name = name;
    this.database = database;
    this.search = search;
    database.sql(
        "CREATE ROLE shop LOGIN REPLICATION PASSWORD '"
            + PASSWORD
            + "'; CREATE DATABASE shop OWNER shop;");
    crashDatabase();
  }

  /// Compiles the example, and returns its class path. The suite has all dependencies but one.
  static String compile() throws IOException {
    Path build = Suite.scratchDirectory("commerce");
    Path sources = EXAMPLE.resolve("src/main/java");
    String version =
        Files.readString(EXAMPLE.resolve("pom.xml"))
            .replaceAll("(?s).*>postgresql</artifactId><version>(.+?)<.*", "$1");
    Program.ofJava(
            Millrace.libraries().resolve("*")
                + File.pathSeparator
                + Millrace.libraries().resolve("tools/*"),
            "io.millrace.artifacts.MavenResolver",
            build.resolve("driver").toString(),
            "org.postgresql:postgresql:" + version)
        .run()
        .expectSuccess();
    Program.ofJava(
            Suite.classPath(),
            "com.sun.tools.javac.Main",
            "-proc:none",
            "-d",
            build.toString(),
            "--source-path",
            sources.toString(),
            sources.resolve("com/example/commerce/Main.java").toString())
        .run()
        .expectSuccess();
    return String.join(
        File.pathSeparator,
        build.toString(),
        build.resolve("driver/*").toString(),
        EXAMPLE.resolve("src/main/resources").toString(),
        Suite.classPath());
  }

  /// A copy of the region's properties with this test's addresses.
  Path configure(String kafka, String standby) throws IOException {
    return Files.write(
        Suite.scratchDirectory("shop").resolve("shop.properties"),
        List.of(
            Files.readString(EXAMPLE.resolve(name + ".properties")),
            "kafka.bootstrap.servers=" + kafka,
            "standby.bootstrap.servers=" + standby,
            "database.url=jdbc:postgresql://127.0.0.1:" + database.port + "/shop",
            "database.password=" + PASSWORD,
            "opensearch.url=" + search.url()));
  }

  /// The committed orders that meet an SQL condition, by their ids in the index.
  List<String> orders(String condition) throws IOException {
    return database
        .sql("\\c shop\nSELECT id FROM orders WHERE " + condition)
        .lines()
        .map(this::orderId)
        .toList();
  }

  String orderId(String number) {
    return name + ".events-" + number;
  }

  List<String> indexed() throws IOException, InterruptedException {
    return search.get("/orders/_search?size=10000&_source=false").findValuesAsText("_id");
  }

  /// It recovers at once.
  void crashDatabase() {
    database.restart("--wal_level=logical");
  }

  /// Kills the services and the Connect worker.
  void kill() throws IOException {
    Path state = worker.resolve("worker.json");
    if (Files.exists(state)) {
      ProcessHandle.of(new ObjectMapper().readTree(state.toFile()).path("pid").asLong())
          .ifPresent(ProcessHandle::destroyForcibly);
      Files.delete(state);
    }
    processes.forEach(Program.Running::close);
    processes.clear();
  }

  @Override
  public void close() throws IOException {
    kill();
  }
}
