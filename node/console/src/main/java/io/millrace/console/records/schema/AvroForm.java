package io.millrace.console.records.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import org.apache.avro.Schema;

/// Writes a value in Avro's binary encoding as JSON, without objects between. Avro's own reader
/// believes lengths that the value claims.
///
/// A union gives its value alone. [AvroLogicalTypes] writes integers and bytes.
final class AvroForm {

  private static final int MOST_DEPTH = 150;

  private final ByteReader in;
  private final JsonGenerator out;

  private AvroForm(ByteReader in, JsonGenerator out) {
    this.in = in;
    this.out = out;
  }

  /// @throws IOException where the bytes are not what the schema says
  static byte[] toJson(Schema schema, byte[] bytes, int from) throws IOException {
    var in = new ByteReader(bytes, from);
    byte[] json = BoundedJson.write(bytes.length, out -> new AvroForm(in, out).value(schema, 0));
    if (!in.isAtEnd()) {
      throw new IOException("unexpected data after the last field of the schema");
    }
    return json;
  }

  private void value(Schema schema, int depth) throws IOException {
    if (depth > MOST_DEPTH) {
      throw new IOException("too deep");
    }
    switch (schema.getType()) {
      case RECORD -> {
        out.writeStartObject();
        for (Schema.Field field : schema.getFields()) {
          out.writeFieldName(field.name());
          value(field.schema(), depth + 1);
        }
        out.writeEndObject();
      }
      case UNION -> value(choice(schema), depth + 1);
      case ARRAY -> {
        out.writeStartArray();
        for (long block = block(); block > 0; block = block()) {
          for (long i = 0; i < block; i++) {
            value(schema.getElementType(), depth + 1);
          }
        }
        out.writeEndArray();
      }
      case MAP -> {
        out.writeStartObject();
        for (long block = block(); block > 0; block = block()) {
          for (long i = 0; i < block; i++) {
            out.writeFieldName(in.text());
            value(schema.getValueType(), depth + 1);
          }
        }
        out.writeEndObject();
      }
      case ENUM -> {
        long symbol = in.number();
        if (symbol < 0 || symbol >= schema.getEnumSymbols().size()) {
          throw new IOException("no such symbol");
        }
        out.writeString(schema.getEnumSymbols().get((int) symbol));
      }
      case STRING -> out.writeString(in.text());
      case BYTES -> AvroLogicalTypes.write(out, schema, in.bytes(in.number()));
      case FIXED -> AvroLogicalTypes.write(out, schema, in.bytes(schema.getFixedSize()));
      case INT, LONG -> AvroLogicalTypes.write(out, schema, in.number());
      case FLOAT -> out.writeNumber(in.float32());
      case DOUBLE -> out.writeNumber(in.float64());
      case BOOLEAN -> out.writeBoolean(in.single() != 0);
      case NULL -> out.writeNull();
    }
  }

  private Schema choice(Schema union) throws IOException {
    long index = in.number();
    if (index < 0 || index >= union.getTypes().size()) {
      throw new IOException("no such type in a union");
    }
    return union.getTypes().get((int) index);
  }

  /// How many elements follow. A negative count comes with the size of the block.
  private long block() throws IOException {
    long count = in.number();
    if (count < 0) {
      in.number();
      return -count;
    }
    return count;
  }
}
