package io.millrace.acceptance.ecosystem;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A real PostgreSQL or MariaDB with default settings, and its command-line client as the
/// administrator.
public final class DatabaseServer implements AutoCloseable {
  private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

  public final int port = FreePorts.chooseOne();
  private final boolean postgres;

  /// Not in the checkout, which the user `nobody` may be unable to enter.
  private final Path home = Files.createTempDirectory("millrace-database");

  private Program.Running server;
  private String postgresBin;

  private DatabaseServer(boolean postgres) throws IOException {
    this.postgres = postgres;
  }

  public static DatabaseServer postgres() throws IOException {
    var database = new DatabaseServer(true);
    if (IS_ROOT) {
      Files.setAttribute(database.home, "unix:uid", 65_534);
    }
    database
        .postgresProgram(
            "initdb",
            "-U",
            "admin",
            "-E",
            "UTF8",
            "--no-locale",
            "--no-sync",
            "--auth-local=trust",
            "--auth-host=scram-sha-256")
        .run()
        .expectSuccess();
    database.restart();
    return database;
  }

  public static DatabaseServer mariaDb() throws IOException {
    var database = new DatabaseServer(false);
    Program.ofSystem(
            "mariadb-install-db",
            "mariadb-server",
            "--no-defaults",
            "--datadir=" + database.home.resolve("data"),
            "--basedir=" + mariaDbBase(),
            "--auth-root-authentication-method=normal",
            "--skip-test-db",
            "--force",
            "--innodb-log-file-size=8M")
        .run()
        .expectSuccess();
    database.restart();
    return database;
  }

  private static Path mariaDbBase() {
    return Stream.of(System.getenv("PATH").split(":"))
        .map(Path::of)
        .filter(bin -> Files.exists(bin.resolve("mariadb-install-db")))
        .findFirst()
        .orElse(Path.of("/usr/bin"))
        .getParent();
  }

  private Program postgresProgram(String name, String... arguments) {
    if (postgresBin == null) {
      postgresBin =
          Program.ofSystem("pg_config", "postgresql", "--bindir")
              .run()
              .expectSuccess()
              .out()
              .strip();
    }
    return Program.ofSystem(postgresBin + "/" + name, "postgresql", arguments)
        .in(home)
        .with("PGDATA", home.resolve("data").toString())
        .behind(
            IS_ROOT
                ? List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")
                : List.of());
  }

  public void restart(String... options) {
    stop();
    Stream<String> fixed =
        postgres
            ? Stream.of("-h", "127.0.0.1", "-p", "" + port, "-k", home.toString(), "-F")
            : Stream.of(
                "--no-defaults",
                "--datadir=" + home.resolve("data"),
                "--basedir=" + mariaDbBase(),
                "--bind-address=127.0.0.1",
                "--port=" + port,
                "--socket=" + home.resolve("socket"),
                "--user=" + System.getProperty("user.name"),
                "--innodb-log-file-size=8M");
    String[] arguments = Stream.concat(fixed, Stream.of(options)).toArray(String[]::new);
    server =
        (postgres
                ? postgresProgram("postgres", arguments)
                : Program.ofSystem(mariaDbBase() + "/sbin/mariadbd", "mariadb-server", arguments))
            .start();
    Await.untilAsserted("the database is up", () -> sql("SELECT 1;"));
  }

  /// Runs a script, and returns its rows.
  public String sql(String script) throws IOException {
    return client(script).run().expectSuccess().out().strip();
  }

  Program client(String script) throws IOException {
    Path file = Files.writeString(Files.createTempFile(home, "script", ".sql"), script + "\n");
    return (postgres
            ? postgresProgram(
                "psql",
                "-XqAt",
                "-v",
                "ON_ERROR_STOP=1",
                "-h",
                home.toString(),
                "-p",
                "" + port,
                "postgres",
                "admin")
            : Program.ofSystem(
                "mariadb",
                "mariadb-server",
                "--no-defaults",
                "-N",
                "-uroot",
                "--socket=" + home.resolve("socket")))
        .reading(file);
  }

  boolean isPostgres() {
    return postgres;
  }

  /// Takes or restores a disk snapshot. The server's own directory is `data`.
  void stopAndCopy(String from, String to) {
    stop();
    Suite.delete(home.resolve(to));
    Program.ofSystem("cp", "coreutils", "-a", from, to).in(home).run().expectSuccess();
  }

  private void stop() {
    if (server != null) {
      if (postgres) {
        postgresProgram("pg_ctl", "stop", "-m", "immediate").run();
      }
      server.terminate().awaitEnd(Await.PATIENCE);
      server = null;
    }
  }

  @Override
  public void close() {
    stop();
    Suite.delete(home);
  }
}
