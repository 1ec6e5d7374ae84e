package io.millrace.server;

import static io.millrace.metadata.json.PlainJson.JSON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.MappingIterator;
import io.millrace.admin.report.RepairStatus;
import io.millrace.linking.ledger.SourceFacts;
import io.millrace.linking.state.Link;
import io.millrace.metadata.image.TestImages;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.ChunkedTable;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.image.MetadataImage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Pins the stored bytes of all metadata tables. A new table adds a row to `metadata-rows.jsonl`,
/// and existing rows never change. [ArchitectureTest] forbids tables outside the registry.
class MetadataTablesTest {

  /// @param source `recorded` in the stored data of release 0.6, `encoded` by its classes, or
  ///   `transcribed` from the code that first wrote the table
  /// @param declaration the fields and methods that lead from the table's owner, or from the class
  ///   before a `#`, to the typed table
  /// @param arguments of the last of those methods
  /// @param decoded the key and the value; null if JSON names the fields, or there is only one
  record Row(
      String table,
      String source,
      String declaration,
      List<Object> arguments,
      String key,
      String value,
      String decoded) {

    ConfigRecord stored() {
      return setting(table, key, value);
    }

    Object declaredTable() throws ReflectiveOperationException {
      String[] parts = declaration.split("#");
      String owner =
          Arrays.stream(TableRegistry.values())
              .filter(it -> it.tableName().equals(table))
              .findAny()
              .orElseThrow()
              .owner();
      Class<?> type = Class.forName("io.millrace." + (parts.length == 2 ? parts[0] : owner));
      Object found = null;
      for (String name : parts[parts.length - 1].split("\\.")) {
        if (Character.isUpperCase(name.charAt(0))) {
          var field = type.getDeclaredField(name);
          field.setAccessible(true);
          found = field.get(null);
        } else {
          Method method =
              Arrays.stream(type.getDeclaredMethods())
                  .filter(it -> it.getName().equals(name))
                  .findAny()
                  .orElseThrow();
          method.setAccessible(true);
          found = method.invoke(found, arguments == null ? new Object[0] : arguments.toArray());
        }
        type = found.getClass();
      }
      return found;
    }
  }

  static List<Row> rows() throws IOException {
    try (var in = MetadataTablesTest.class.getResourceAsStream("/metadata-rows.jsonl");
        MappingIterator<Row> rows = JSON.readerFor(Row.class).readValues(in)) {
      return rows.readAll();
    }
  }

  @ParameterizedTest
  @EnumSource
  void theOwnerOfEachTableDeclaresCodecsWithAPinnedRow(TableRegistry table) throws IOException {
    assertThat(rows())
        .anyMatch(row -> row.table.equals(table.tableName()) && !row.declaration.contains("#"));
    assertThat(table.firstRelease()).matches("\\d+\\.\\d+");
  }

  @ParameterizedTest
  @MethodSource("rows")
  void aStoredRowIsWrittenAgainWithTheSameBytes(Row row) throws Exception {
    MetadataImage image = imageOf(row.stored());

    Copy copy =
        row.declaredTable() instanceof ChunkedTable<?, ?> chunked
            ? copy(chunked, image)
            : copy((MetadataTable<?, ?>) row.declaredTable(), image);

    if (row.table.equals("held-offsets")) {
      // The compressed bytes depend on the JDK's zlib.
      assertThat(inflate(copy.put.value())).isEqualTo(inflate(row.value));
      assertThat(copy.put.toRecord().setValue(row.value)).isEqualTo(row.stored());
    } else {
      assertThat(copy.put.toRecord()).isEqualTo(row.stored());
    }
    if (row.decoded != null) {
      assertThat(copy.decoded).isEqualTo(row.decoded);
    }
  }

  @Test
  void theFieldsOfALaterReleaseAreIgnored() throws IOException {
    Row link = rows().stream().filter(it -> it.table.equals("links")).findFirst().orElseThrow();
    String later = link.value.replace("{", "{\"later\":1,");
    MetadataImage image =
        imageOf(
            setting("links", link.key, later),
            setting("sources", link.key, "{\"later\":1,\"is_mirror\":true}"),
            setting("topics", "orders", "dr 8lOqkjHfR5S_razkKzO8tg MIRROR 4 true later"));

    Link read = Link.require(image, link.key);

    assertThat(read).isEqualTo(Link.require(imageOf(link.stored()), link.key));
    assertThat(SourceFacts.of(image, read).isMirror()).isTrue();
    assertThat(LinkedTopic.TABLE.get(image, "orders").switching()).isTrue();
    assertThat(read.replace(image, read).expected()).isEqualTo(later);
    assertThat(Link.TABLE.unchanged(image, link.key).value()).isEqualTo(later);
  }

  @Test
  void anUnreadableLinkFailsItsReaderAndAnUnreadableRepairStatusIsAbsent() {
    MetadataImage image = imageOf(setting("links", "dr", "[]"), setting("repair", "status", "[]"));

    assertThatThrownBy(() -> Link.find(image, "dr")).isInstanceOf(SerializationException.class);
    assertThat(RepairStatus.of(image)).isNull();
    assertThat(RepairStatus.update(image, 1, null, List.of(), List.of())).isPresent();
  }

  private record Copy(Put put, String decoded) {}

  private static <K, V> Copy copy(MetadataTable<K, V> table, MetadataImage image) {
    K key = table.keys(image).getFirst();
    V value = table.get(image, key);
    return new Copy(table.put(image, key, value), key + "=" + value);
  }

  private static <K, V> Copy copy(ChunkedTable<K, V> table, MetadataImage image) {
    K key = table.keys(image).getFirst();
    V value = table.get(image, key);
    return new Copy(table.put(image, key, value).getFirst(), key + "=" + value);
  }

  private static ConfigRecord setting(String table, String key, String value) {
    return TestImages.setting(ConfigResource.Type.TOPIC, "/link/" + table, "/link/" + key, value);
  }

  private static MetadataImage imageOf(ConfigRecord... rows) {
    return TestImages.apply(MetadataImage.EMPTY, rows);
  }

  private static String inflate(String text) throws IOException {
    try (var in = new GZIPInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(text)))) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
