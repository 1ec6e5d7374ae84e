package io.millrace.console.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.records.mask.TopicMasks;
import io.millrace.admin.records.read.StoredBytes;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.search.QueryParser;
import io.millrace.admin.records.value.Form;
import io.millrace.admin.records.value.Values;
import io.millrace.admin.records.view.TopicView;
import io.millrace.config.ConsoleSettings;
import io.millrace.console.records.schema.RegistrySettings;
import io.millrace.console.records.schema.SchemaDecoder;
import java.io.IOException;
import java.net.URI;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The wire formats and conventions of Confluent's and Apicurio's registries.
class RegistryFormatsTest {

  private static final String API = "/apis/ccompat/v7";
  private static final String GUID = "00112233-4455-6677-8899-aabbccddeeff";
  private static final String GUID_HEX = "0100112233445566778899aabbccddeeff";
  private static final String ROW =
      """
      {"type":"record","name":"Row","namespace":"my-db.public","fields":[{"name":"row-id","type":"int"}]}
      """;

  private TestRegistry registry;
  private TopicView view;

  @BeforeEach
  void start() throws IOException {
    registry = new TestRegistry();
    connect(registry.url() + API);
  }

  @AfterEach
  void stop() {
    registry.close();
  }

  private void connect(String urls) {
    var decoder = new SchemaDecoder(RegistrySettings.of(Map.of(ConsoleSettings.REGISTRY, urls)));
    view = new TopicView("orders", new Values(decoder), TopicMasks.NONE, null);
  }

  private static StoredBytes hex(String digits) {
    return StoredBytes.of(HexFormat.of().parseHex(digits.replace(" ", "")));
  }

  private static StoredRecord record(String keyAndValue, StoredRecord.Header... headers) {
    return new StoredRecord(
        0, 0, 0, false, false, hex(keyAndValue), hex(keyAndValue), List.of(headers), true);
  }

  @ParameterizedTest
  @CsvSource({
    "other, 00, 0000000007 54",
    "other, 00, " + GUID_HEX + " 54",
    "other, 00, 000000000000000009 54",
    "__PART_schema_id, 0000000007, 54",
    "__PART_schema_id, " + GUID_HEX + ", 54",
    "apicurio.PART.contentId, 0000000000000007, 54",
    "apicurio.PART.globalId, 0000000000000009, 54"
  })
  void findsTheSchemaIdInHeadersAndPrefixes(String header, String id, String payload) {
    registry.avro(API + "/schemas/ids/7", ROW);
    registry.avro(API + "/schemas/guids/" + GUID, ROW);
    registry.responses.put("/apis/registry/v2/ids/globalIds/9?dereference=true", ROW);
    var forKey = new StoredRecord.Header(header.replace("PART", "key"), hex(id));
    var forValue = new StoredRecord.Header(header.replace("PART", "value"), hex(id));

    assertThat(view.key(record(payload, forKey)).text()).isEqualTo("{\"row-id\":42}");
    assertThat(view.value(record(payload, forValue)).text()).isEqualTo("{\"row-id\":42}");
  }

  @Test
  void showsAndFindsProto3DefaultsButNotUnsetOneofs() throws Exception {
    registry.protobuf(
        API + "/schemas/guids/" + GUID,
        """
        syntax: "proto3" message_type { name: "Other" } message_type { name: "Order"
          field { name: "paid" number: 1 type: TYPE_BOOL }
          field { name: "items" number: 2 type: TYPE_STRING label: LABEL_REPEATED }
          field { name: "cash" number: 3 type: TYPE_INT32 oneof_index: 0 }
          oneof_decl { name: "method" } }
        """);
    StoredRecord empty =
        record("", new StoredRecord.Header("__value_schema_id", hex(GUID_HEX + "0202")));

    assertThat(view.value(empty).text()).isEqualTo("{\"paid\":false,\"items\":[]}");
    assertThat(QueryParser.parse("paid=false").matches(empty, view)).isTrue();
  }

  @Test
  void resolvesBuiltInImportsAndReferences() throws Exception {
    registry.protobuf(
        API + "/subjects/user.proto/versions/1",
        """
        name: "default" message_type { name: "User" field { name: "id" number: 1 type: TYPE_INT32 } }
        """);
    registry.protobuf(
        API + "/schemas/ids/1",
        """
        syntax: "proto3"
        dependency: ["google/type/date.proto", "google/type/dayofweek.proto", "user.proto"]
        message_type { name: "Order"
          field { name: "due" number: 1 type_name: ".google.type.Date" }
          field { name: "on" number: 2 type_name: ".google.type.DayOfWeek" }
          field { name: "by" number: 3 type_name: ".User" } }
        """,
        "user.proto");

    assertThat(view.value(record("0000000001 00 0a02100c 1001 1a020807")).text())
        .isEqualTo(
            "{\"due\":{\"year\":0,\"month\":12,\"day\":0},\"on\":\"MONDAY\",\"by\":{\"id\":7}}");
  }

  @ParameterizedTest
  @CsvSource({
    "int, date, 01, \"1969-12-31\"",
    "int, time-millis, 02, \"00:00:00.001\"",
    "int, time-millis, 01, -1",
    "long, timestamp-millis, 00, \"1970-01-01T00:00:00.000Z\"",
    "long, timestamp-micros, 01, \"1969-12-31T23:59:59.999999Z\"",
    "long, local-timestamp-nanos, 02, \"1970-01-01T00:00:00.000000001\"",
    "bytes, decimal, 04fb2e, -12.34",
    "bytes, big-decimal, 080404d206, 1.234",
    "fixed, duration, 0100000002000000b80b0000, \"P1M2DT3.000S\""
  })
  void showsAvroLogicalTypes(String type, String logicalType, String body, String expected) {
    registry.avro(
        API + "/schemas/ids/1",
        "{\"type\":\"%s\",\"logicalType\":\"%s\",\"scale\":2,\"name\":\"F\",\"size\":12}"
            .formatted(type, logicalType));

    assertThat(view.value(record("0000000001" + body)).text()).isEqualTo(expected);
  }

  @Test
  void failsOverToTheNextUrlAndStaysThere() throws Exception {
    registry.avro("/schemas/ids/1", ROW);
    registry.avro("/schemas/ids/2", ROW);
    try (var failing = new TestRegistry()) {
      failing.errorStatus = 503;
      connect(failing.url() + ", " + registry.url().replace("//", "//me:secret@"));

      assertThat(view.value(record("0000000001 54")).form()).isEqualTo(Form.AVRO);
      assertThat(view.value(record("0000000002 54")).form()).isEqualTo(Form.AVRO);
      assertThat(failing.requests).hasSize(1);
      assertThat(registry.requests).allMatch(request -> request.endsWith("Basic bWU6c2VjcmV0"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "http://schema_registry:8081, http://schema_registry:8081/,",
    "http://u:p%40@app_registry_1/api, http://app_registry_1/api/, Basic dTpwQA==",
    "http://[::1]:8081, http://[::1]:8081/,",
    "http://u:p@@registry, http://registry/, Basic dTpwQA==",
    "'https://u:p,q@registry,', https://registry/, Basic dTpwLHE=",
    "http://u@registry, http://registry/, Basic dTo="
  })
  void acceptsUnderscoresAndUnescapedCredentials(String setting, URI url, String authorization) {
    assertThat(RegistrySettings.of(Map.of(ConsoleSettings.REGISTRY, setting)))
        .isEqualTo(new RegistrySettings(List.of(url), authorization));
  }

  @Test
  void aTokenTakesPrecedenceOverCredentialsInTheUrl() {
    var settings =
        Map.of(
            ConsoleSettings.REGISTRY, "http://u:p@registry", ConsoleSettings.REGISTRY_TOKEN, "t");

    assertThat(RegistrySettings.of(settings).authorization()).isEqualTo("Bearer t");
  }

  @Test
  void aForbiddenSchemaDoesNotAffectOthers() {
    registry.errorStatus = 403;
    registry.avro(API + "/schemas/ids/2", ROW);

    assertThat(view.value(record("0000000001 54")).form()).isEqualTo(Form.HEX);
    assertThat(view.value(record("0000000002 54")).form()).isEqualTo(Form.AVRO);
  }

  @Test
  void binaryValuesThatLookLikeIdsDoNotFloodTheRegistry() {
    for (int id = 1; id <= 1_000; id++) {
      assertThat(view.value(record("00%08x".formatted(id))).form()).isEqualTo(Form.HEX);
    }
    assertThat(registry.requests).hasSizeLessThan(500);
  }
}
