package io.millrace.acceptance.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.acceptance.harness.OnlyMillrace;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The test behind the allow-lists. For each type in a database's catalog, either the preflight
/// warns, or random values pass the first snapshot, the stream and an incremental snapshot.
@OnlyMillrace
class CdcTypesTest {
  private static final int ROWS = 60;
  private static final long SEED = Long.getLong("cdc.seed", 1);
  private static final CaptureSite SITE = new CaptureSite();

  @BeforeAll
  static void start() {
    SITE.cluster.serve();
  }

  @AfterAll
  static void stop() throws IOException {
    SITE.close();
  }

  @Test
  void postgres() throws IOException {
    try (var database = CaptureSite.postgres()) {
      database.sql(
          "CREATE EXTENSION citext; CREATE TYPE mood AS ENUM ('good', 'so, so'); CREATE DOMAIN quantity AS int; CREATE TYPE pair AS (a int, b int)");
      String catalog =
          database.sql(
              """
              SELECT CASE typname WHEN 'char' THEN '"char"' ELSE typname END || suffix FROM pg_type, unnest('{"",[]}'::text[]) suffix
              WHERE typarray <> 0 AND (typtype NOT IN ('c', 'p') OR typname = 'pair') AND pg_type_is_visible(oid) ORDER BY 1
              """);
      check(database, "pg", catalog.lines().toList(), "");
      check(database, "pgiso", catalog.lines().toList(), " --iso-timestamps");
    }
  }

  /// MariaDB's catalog lists only the types that are plug-ins. `RandomValues` has the built-in
  /// ones.
  @Test
  void mariaDb() throws IOException {
    try (var database = CaptureSite.mariaDb()) {
      String catalog =
          database.sql(
              """
              SELECT plugin_name FROM information_schema.plugins WHERE plugin_type = 'DATA TYPE'
              UNION SELECT concat('text charset ', character_set_name) FROM information_schema.character_sets
                WHERE character_set_name NOT IN ('binary', 'utf8mb4')
              UNION SELECT 'text compressed' ORDER BY 1
              """);
      check(database, "my", catalog.lines().toList(), "");
      check(database, "myiso", catalog.lines().toList(), " --iso-timestamps");
    }
  }

  private static void check(
      DatabaseServer database, String name, List<String> catalog, String options)
      throws IOException {
    var values = new RandomValues(new Random(SEED), database.isPostgres());
    List<String> all =
        Stream.concat(catalog.stream(), values.byType().keySet().stream()).distinct().toList();
    create(database, name + "_all", all);
    String warnings =
        SITE.run(
                "cdc add "
                    + CaptureSite.url(database)
                    + " --check --tables "
                    + name
                    + "_all"
                    + options)
            .out();
    List<String> allowed =
        all.stream().filter(type -> !warnings.contains("." + column(type) + " (")).toList();
    assertThat(allowed).hasSizeGreaterThan(50).isSubsetOf(values.byType().keySet());

    create(database, name, allowed);
    CaptureSite.sql(database, insert(name, 0, allowed, values));
    // From the sixth chunk on, PostgreSQL's driver uses its binary format.
    SITE.add(database, name, "--set incremental.snapshot.chunk.size=12 --tables " + name + options);
    SITE.awaitOutput("cdc status " + name, "streaming");
    CaptureSite.sql(database, insert(name, ROWS, allowed, values));

    assertThat(SITE.succeed("cdc verify " + name)).contains(2 * ROWS + " rows compared");
    SITE.succeed("cdc snapshot --name " + name);
    assertThat(SITE.records(name + (database.isPostgres() ? ".public." : ".shop.") + name))
        .hasSize(4 * ROWS);

    // The comparison must notice a wrong value of each type.
    database.sql(
        (database.isPostgres()
                ? "ALTER PUBLICATION millrace_" + name + " SET (publish = '');"
                : "USE shop; SET NAMES utf8mb4, sql_log_bin = 0;")
            + "DELETE FROM "
            + name
            + " WHERE id < "
            + ROWS
            + ";"
            + insert(name, 0, allowed, values));
    assertThat(
            SITE.json("cdc verify --max-keys 1000 " + name).findValues("columns").stream()
                .flatMap(JsonNode::valueStream)
                .map(JsonNode::asText))
        .hasSameElementsAs(allowed.stream().map(CdcTypesTest::column).toList());
    SITE.succeed("cdc remove --keep-slot " + name);
  }

  private static String column(String type) {
    return "c_" + type.replace("[]", "_array").replaceAll("\\W", "_");
  }

  private static void create(DatabaseServer database, String table, List<String> types)
      throws IOException {
    CaptureSite.sql(
        database,
        types.stream()
            .map(type -> column(type) + " " + type)
            .collect(
                Collectors.joining(", ", "CREATE TABLE " + table + " (id int PRIMARY KEY, ", ")")));
  }

  private static String insert(String table, int firstId, List<String> types, RandomValues values) {
    return IntStream.range(firstId, firstId + ROWS)
        .mapToObj(id ->
            types.stream()
                .map(type -> id == firstId ? "NULL" : values.byType().get(type).get())
                .collect(
                    Collectors.joining(
                        ", ", "INSERT INTO " + table + " VALUES (" + id + ", ", ");\n")))
        .collect(Collectors.joining());
  }
}
