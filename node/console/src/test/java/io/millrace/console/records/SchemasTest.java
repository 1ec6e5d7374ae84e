package io.millrace.console.records;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Timestamp;
import com.google.protobuf.TimestampProto;
import io.millrace.admin.records.read.StoredBytes;
import io.millrace.admin.records.value.Decoder;
import io.millrace.admin.records.value.Form;
import io.millrace.admin.records.value.Mask;
import io.millrace.admin.records.value.Shown;
import io.millrace.admin.records.value.Values;
import io.millrace.config.ConsoleSettings;
import io.millrace.console.records.schema.RegistrySettings;
import io.millrace.console.records.schema.SchemaDecoder;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.message.BinaryMessageEncoder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Values of Avro and Protobuf, written by their own libraries, with a registry that knows them.
class SchemasTest {

  private static final String ORDER =
      """
      {"type":"record","name":"Order","fields":[
        {"name":"id","type":"long"},
        {"name":"note","type":["null","string"]},
        {"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}},
        {"name":"items","type":{"type":"array","items":"string"}},
        {"name":"next","type":["null","Order"]}]}
      """;

  private TestRegistry registry;
  private Values values;

  @BeforeEach
  void serve() throws Exception {
    registry = new TestRegistry();
    values =
        new Values(
            new SchemaDecoder(
                RegistrySettings.of(
                    Map.of(
                        ConsoleSettings.REGISTRY,
                        registry.url() + "/sr",
                        ConsoleSettings.REGISTRY_USER,
                        "me:secret"))));
  }

  @AfterEach
  void stop() {
    registry.close();
  }

  private Shown show(byte[] bytes, @Nullable Form as) {
    return values
        .read(
            new Decoder.Source("orders", "value", List.of()), StoredBytes.of(bytes), as, Mask.NONE)
        .show(false, 10_000);
  }

  private static String quoted(String schema) {
    return "\"" + schema.replace("\n", " ").replace("\"", "\\\"") + "\"";
  }

  private static GenericRecord order(Schema schema) {
    GenericRecord order = new GenericData.Record(schema);
    order.put("id", 9007199254740993L);
    order.put("note", "=1");
    order.put("price", ByteBuffer.wrap(new byte[] {4, -46}));
    order.put("items", List.of("a", "b"));
    return order;
  }

  private static byte[] framed(int id, byte[] body) {
    return ByteBuffer.allocate(5 + body.length).put((byte) 0).putInt(id).put(body).array();
  }

  @Test
  void readsAvroByTheNumberOfItsSchema() throws Exception {
    Schema schema = new Schema.Parser().parse(ORDER);
    registry.responses.put("/sr/schemas/ids/7", "{\"schema\":" + quoted(ORDER) + "}");
    var body = new ByteArrayOutputStream();
    var encoder = EncoderFactory.get().binaryEncoder(body, null);
    new GenericDatumWriter<GenericRecord>(schema).write(order(schema), encoder);
    encoder.flush();

    Shown shown = show(framed(7, body.toByteArray()), null);
    show(framed(7, body.toByteArray()), null);

    assertThat(shown.form()).isEqualTo(Form.AVRO);
    assertThat(shown.text())
        .isEqualTo(
            "{\"id\":9007199254740993,\"note\":\"=1\",\"price\":12.34,"
                + "\"items\":[\"a\",\"b\"],\"next\":null}");
    assertThat(registry.requests).containsExactly("/sr/schemas/ids/7 Basic bWU6c2VjcmV0");
  }

  @Test
  void readsASingleObjectByItsFingerprint() throws Exception {
    Schema schema = new Schema.Parser().parse(ORDER);
    registry.responses.put("/sr/subjects/orders-value/versions", "[1,2]");
    registry.responses.put(
        "/sr/subjects/orders-value/versions/2", "{\"schema\":\"\\\"string\\\"\"}");
    registry.responses.put(
        "/sr/subjects/orders-value/versions/1", "{\"schema\":" + quoted(ORDER) + "}");
    ByteBuffer bytes =
        new BinaryMessageEncoder<GenericRecord>(GenericData.get(), schema).encode(order(schema));

    Shown shown = show(bytes.array(), null);

    assertThat(shown.text()).startsWith("{\"id\":9007199254740993,");
  }

  @Test
  void readsProtobufWithItsImports() throws Exception {
    FileDescriptorProto file = file();
    FileDescriptor built =
        FileDescriptor.buildFrom(file, new FileDescriptor[] {TimestampProto.getDescriptor()});
    var type = built.getMessageTypes().get(1);
    byte[] body =
        DynamicMessage.newBuilder(type)
            .setField(type.findFieldByNumber(1), -1L)
            .setField(type.findFieldByNumber(2), Timestamp.newBuilder().setSeconds(5).build())
            .build()
            .toByteArray();
    registry.responses.put(
        "/sr/schemas/ids/9", "{\"schemaType\":\"PROTOBUF\",\"schema\":\"syntax…\"}");
    registry.responses.put(
        "/sr/schemas/ids/9?format=serialized",
        "{\"schemaType\":\"PROTOBUF\",\"schema\":\""
            + Base64.getEncoder().encodeToString(file.toByteArray())
            + "\"}");
    // One index, which is 1, as zigzag.
    byte[] value =
        ByteBuffer.allocate(2 + body.length).put((byte) 2).put((byte) 2).put(body).array();

    assertThat(show(framed(9, value), null).text())
        .isEqualTo("{\"id\":18446744073709551615,\"at\":{\"seconds\":5,\"nanos\":0}}");
    assertThat(show(framed(8, value), Form.PROTOBUF).text())
        .as("without a schema")
        .isEqualTo("{\"1\":-1,\"2\":{\"1\":5}}");
  }

  private static FileDescriptorProto file() {
    return FileDescriptorProto.newBuilder()
        .setName("orders.proto")
        .setSyntax("proto3")
        .addDependency("google/protobuf/timestamp.proto")
        .addMessageType(DescriptorProto.newBuilder().setName("Other"))
        .addMessageType(
            DescriptorProto.newBuilder()
                .setName("Order")
                .addField(field("id", 1).setType(FieldDescriptorProto.Type.TYPE_UINT64))
                .addField(
                    field("at", 2)
                        .setType(FieldDescriptorProto.Type.TYPE_MESSAGE)
                        .setTypeName(".google.protobuf.Timestamp")))
        .build();
  }

  private static FieldDescriptorProto.Builder field(String name, int number) {
    return FieldDescriptorProto.newBuilder()
        .setName(name)
        .setNumber(number)
        .setLabel(FieldDescriptorProto.Label.LABEL_OPTIONAL);
  }

  @Test
  void valuesThatClaimTooMuchAreShownAsBytes() {
    registry.responses.put(
        "/sr/schemas/ids/1",
        "{\"schema\":\"{\\\"type\\\":\\\"array\\\",\\\"items\\\":\\\"null\\\"}\"}");
    registry.responses.put("/sr/schemas/ids/2", "{\"schema\":\"\\\"bytes\\\"\"}");
    byte[] billions = {(byte) 0xfe, (byte) 0xff, (byte) 0xff, (byte) 0xff, 0x0f};

    assertThat(show(framed(1, billions), null).form()).isEqualTo(Form.HEX);
    assertThat(show(framed(2, billions), null).form()).isEqualTo(Form.HEX);
  }

  @Test
  void aRegistryThatIsGoneIsAskedOnce() {
    registry.close();

    for (int id = 0; id < 100; id++) {
      assertThat(show(framed(id, new byte[] {1, 2, 3}), null).form()).isEqualTo(Form.HEX);
    }
  }
}
