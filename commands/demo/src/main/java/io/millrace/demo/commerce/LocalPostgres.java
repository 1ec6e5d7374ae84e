package io.millrace.demo.commerce;

import io.millrace.connect.cdc.database.Database;
import io.millrace.connect.cdc.database.DatabaseUrl;
import io.millrace.connect.cdc.database.Postgres;
import io.millrace.connect.worker.Plugins;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.OwnerFile;
import io.millrace.toolkit.Poll;
import io.millrace.toolkit.process.Jars;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/// A new PostgreSQL server on a loopback port, with a random password.
final class LocalPostgres {
  static final String NAME = "postgresql";
  static final String USER = "shop";

  /// PostgreSQL refuses to run as root.
  private static final int NOBODY = 65_534;

  private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

  private final Path programs;
  private final Processes processes;
  private final Path home;
  private final int port;
  private final String password = UUID.randomUUID().toString();

  LocalPostgres(Path programs, Processes processes, int port) {
    this.programs = programs;
    this.processes = processes;
    this.home = processes.directory().resolve(NAME);
    this.port = port;
  }

  /// The directory of the server's programs. Debian keeps it off the PATH.
  static Path findPrograms() throws IOException {
    List<Path> candidates = new ArrayList<>();
    Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
        .map(Path::of)
        .forEach(candidates::add);
    Path debian = Path.of("/usr/lib/postgresql");
    if (Files.isDirectory(debian)) {
      try (Stream<Path> versions = Files.list(debian)) {
        versions
            .sorted(Comparator.reverseOrder())
            .forEach(version -> candidates.add(version.resolve("bin")));
      }
    }
    return candidates.stream()
        .filter(each ->
            Stream.of("postgres", "initdb", "pg_isready")
                .map(each::resolve)
                .allMatch(Files::isExecutable))
        .map(Path::toAbsolutePath)
        .findFirst()
        .orElseThrow(() ->
            CommandFailure.failed(
                "the demo needs the PostgreSQL server, version 13 or later",
                "install it: " + installCommand()));
  }

  private static String installCommand() {
    if (System.getProperty("os.name", "").startsWith("Mac")) {
      return "brew install postgresql";
    }
    return Files.exists(Path.of("/usr/bin/dnf"))
        ? "sudo dnf install postgresql-server"
        : "sudo apt install postgresql";
  }

  String address() {
    return "127.0.0.1:" + port + "/postgres";
  }

  String url() {
    return "postgresql://" + USER + "@" + address();
  }

  String password() {
    return password;
  }

  Path passwordFile() {
    return home.resolve("password");
  }

  void create() throws IOException, InterruptedException {
    OwnerFile.createDirectories(home);
    OwnerFile.write(passwordFile(), password);
    if (IS_ROOT) {
      Files.setPosixFilePermissions(
          processes.directory(), PosixFilePermissions.fromString("rwx--x--x"));
      Files.setAttribute(passwordFile(), "unix:uid", NOBODY);
      Files.setAttribute(home, "unix:uid", NOBODY);
    }
    processes.run(
        "initdb",
        command(
            "initdb",
            "-U",
            USER,
            "-A",
            "scram-sha-256",
            "--pwfile=" + passwordFile(),
            "-E",
            "UTF8",
            "--no-locale",
            "--no-sync"));
  }

  void start() throws IOException, InterruptedException {
    processes.start(
        NAME,
        command(
            "postgres",
            "-h",
            "127.0.0.1",
            "-p",
            String.valueOf(port),
            "-k",
            "",
            "--wal_level=logical",
            "--max_slot_wal_keep_size=2GB"));
    List<String> probe = List.of(programs.resolve("pg_isready").toString(), "-d", url());
    processes.awaitReady(NAME, () -> processes.exitCode("pg_isready", probe) == 0);
  }

  void dropSlot(Console console, String slot) throws IOException, InterruptedException {
    ClassLoader driver = new Jars(Plugins.locate(console, NAME)).newClassLoader();
    try (var database =
        (Postgres)
            Database.open(
                DatabaseUrl.parse(url()).withPassword(password), driver, Processes.TIMEOUT)) {
      if (!Poll.until(Processes.TIMEOUT, () -> database.dropSlot(slot))) {
        throw processes.find(NAME).failure("did not release the slot");
      }
    }
  }

  private List<String> command(String program, String... arguments) {
    List<String> command =
        new ArrayList<>(
            IS_ROOT
                ? List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups")
                : List.of());
    command.addAll(
        List.of(programs.resolve(program).toString(), "-D", home.resolve("data").toString()));
    command.addAll(List.of(arguments));
    return command;
  }
}
