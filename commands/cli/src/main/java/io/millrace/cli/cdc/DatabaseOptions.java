package io.millrace.cli.cdc;

import io.millrace.connect.cdc.database.Database;
import io.millrace.connect.cdc.database.DatabaseUrl;
import io.millrace.connect.worker.Plugins;
import io.millrace.connect.worker.SecretStore;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.input.TextFile;
import io.millrace.toolkit.input.TextInput;
import io.millrace.toolkit.process.Jars;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// How a command authenticates to the database, and where it finds the JDBC driver.
final class DatabaseOptions {
  static final String PASSWORD = "database.password";

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description =
          "The database password; - for standard input (default: $PGPASSWORD or $MYSQL_PWD).")
  @Nullable String passwordFile;

  @Option(
      names = "--driver",
      paramLabel = "DIR",
      description = "A directory with the JDBC driver (default: the downloaded Debezium plug-in).")
  @Nullable Path driver;

  /// The file takes precedence over the URL, and the URL over the environment.
  DatabaseUrl withPassword(Console console, DatabaseUrl url) {
    if (passwordFile != null) {
      try {
        String text =
            passwordFile.equals("-")
                ? TextFile.decode(console.in().readAllBytes())
                : TextFile.read(Path.of(passwordFile));
        return url.withPassword(text.lines().findFirst().orElse(""));
      } catch (IOException e) {
        throw CommandFailure.usage(
            "cannot read the password from " + passwordFile + ": " + TextInput.reason(e), "");
      }
    }
    return url.password().isEmpty()
        ? url.withPassword(System.getenv().getOrDefault(url.engine().passwordVariable(), ""))
        : url;
  }

  /// The database of an existing connector, with the stored passwords that it refers to.
  DatabaseUrl ofConnector(Console console, Map<String, String> config, SecretStore secrets)
      throws IOException {
    Map<String, String> resolved = new TreeMap<>(config);
    secrets.read().forEach((key, value) -> resolved.replace(key, secrets.reference(key), value));
    DatabaseUrl url =
        DatabaseUrl.ofConnector(resolved)
            .orElseThrow(() ->
                CommandFailure.usage(
                    config.get("name") + " does not capture PostgreSQL or MariaDB",
                    "use millrace connect"));
    boolean stored = secrets.reference(PASSWORD).equals(config.get(PASSWORD));
    return withPassword(
        console, stored ? url.withPassword(secrets.read().getOrDefault(PASSWORD, "")) : url);
  }

  Database open(Console console, DatabaseUrl url, Duration timeout) throws IOException {
    var jars = new Jars(driver == null ? Plugins.locate(console, url.engine().id()) : driver);
    return Database.open(url, jars.newClassLoader(), timeout);
  }
}
