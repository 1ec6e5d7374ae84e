package io.millrace.connect.cdc.database;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// A JDBC connection that returns rows as text, and reports failures as [CommandFailure]s.
final class Sql implements AutoCloseable {
  private static final int FETCH_CHARS = 4 << 20;
  private static final int MAX_FETCH_ROWS = 500;

  private final DatabaseUrl url;
  private final Connection connection;

  /// NULL is the empty string.
  record Row(List<String> columns) {
    String text(int index) {
      return columns.get(index);
    }

    long number(int index) {
      return Long.parseLong(text(index));
    }

    boolean flag(int index) {
      return Set.of("t", "true", "1", "ON").contains(text(index));
    }
  }

  /// @param drivers has the JDBC driver
  Sql(DatabaseUrl url, ClassLoader drivers, Duration timeout) {
    this.url = url;
    boolean postgres = url.engine() == Engine.POSTGRESQL;
    var properties = new Properties();
    properties.putAll(url.parameters());
    properties.put("user", url.user());
    properties.put("password", url.password());
    String limit = String.valueOf(postgres ? timeout.toSeconds() : timeout.toMillis());
    properties.put("connectTimeout", limit);
    properties.put("socketTimeout", limit);
    if (postgres) {
      properties.put(
          "sslResponseTimeout", String.valueOf(Math.min(Integer.MAX_VALUE, timeout.toMillis())));
    }
    String address =
        "jdbc:"
            + url.engine().id()
            + "://"
            + url.host()
            + ":"
            + url.port()
            + "/"
            + (postgres ? URLEncoder.encode(url.database(), StandardCharsets.UTF_8) : "");
    System.setProperty("mariadb.logging.disable", "true");
    try {
      this.connection = driver(drivers, address).connect(address, properties);
    } catch (SQLException | IllegalArgumentException e) {
      if (Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
          .anyMatch(SocketTimeoutException.class::isInstance)) {
        throw CommandFailure.failed(
            "cannot connect to " + url + ": timed out",
            "check the host, the port and the firewall; --timeout waits longer");
      }
      throw CommandFailure.failed(
          "cannot connect to " + url + ": " + e.getMessage(),
          "check the URL, and the password in --password-file or $"
              + url.engine().passwordVariable());
    }
  }

  /// `DriverManager` hides the drivers of other class loaders.
  private static Driver driver(ClassLoader drivers, String address) throws SQLException {
    for (Driver driver : ServiceLoader.load(Driver.class, drivers)) {
      if (driver.acceptsURL(address)) {
        return driver;
      }
    }
    throw new SQLException("the plug-in has no JDBC driver for this URL");
  }

  List<Row> rows(String query, String... parameters) {
    try (PreparedStatement statement = connection.prepareStatement(query)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setString(i + 1, parameters[i]);
      }
      List<Row> rows = new ArrayList<>();
      ResultSet result = statement.execute() ? statement.getResultSet() : null;
      while (result != null && result.next()) {
        List<String> columns = new ArrayList<>();
        for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
          columns.add(Objects.requireNonNullElse(result.getString(i), ""));
        }
        rows.add(new Row(columns));
      }
      return rows;
    } catch (SQLException e) {
      throw new CommandFailure(ExitCode.FAILED, url + ": " + e.getMessage(), "", e);
    }
  }

  /// Streams the rows of a query, in a transaction of its own.
  void scan(String query, Database.RowHandler handler) throws IOException {
    try (Statement statement = connection.createStatement()) {
      // PostgreSQL's driver uses a cursor only within a transaction.
      connection.setAutoCommit(false);
      statement.setFetchSize(1);
      ResultSet result = statement.executeQuery(query);
      int width = result.getMetaData().getColumnCount();
      long widestChars = 1;
      while (result.next()) {
        List<@Nullable String> row = new ArrayList<>(width);
        long chars = 0;
        for (int i = 1; i <= width; i++) {
          String value = result.getString(i);
          row.add(value);
          chars += value == null ? 0 : value.length();
        }
        widestChars = Math.max(widestChars, chars);
        result.setFetchSize(Math.clamp(FETCH_CHARS / widestChars, 1, MAX_FETCH_ROWS));
        handler.accept(row);
      }
      connection.setAutoCommit(true);
    } catch (SQLException e) {
      throw new CommandFailure(ExitCode.FAILED, url + ": " + e.getMessage(), "", e);
    }
  }

  Row row(String query, String... parameters) {
    return rows(query, parameters).getFirst();
  }

  /// Runs a statement, and returns false if it violates an access rule.
  boolean isPermitted(String statement) {
    try {
      rows(statement);
      return true;
    } catch (CommandFailure e) {
      if (e.getCause() instanceof SQLException cause
          && String.valueOf(cause.getSQLState()).startsWith("42")) {
        return false;
      }
      throw e;
    }
  }

  /// Data types by column name.
  Map<String, String> columns(Table table) {
    Map<String, String> types = new TreeMap<>();
    rows(
            "SELECT column_name, data_type FROM information_schema.columns WHERE table_schema = ? AND table_name = ?",
            table.schema(),
            table.name())
        .forEach(row -> types.put(row.text(0), row.text(1)));
    return types;
  }

  @Override
  public void close() {
    Utils.closeQuietly(connection, "database connection");
  }
}
