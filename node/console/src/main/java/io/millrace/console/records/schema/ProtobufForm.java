package io.millrace.console.records.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.millrace.admin.records.value.Decoder;
import io.millrace.admin.records.value.Form;
import java.io.IOException;
import java.util.Base64;
import java.util.List;

/// Writes a Protobuf message as JSON, by its descriptor. Fields that the descriptor does not know
/// come by their numbers.
final class ProtobufForm {

  private boolean complete = true;

  private ProtobufForm() {}

  /// @throws IOException where the bytes are no such message
  static Decoder.Decoded decode(Descriptor type, byte[] bytes, int from) throws IOException {
    ByteString body = ByteString.copyFrom(bytes, from, bytes.length - from);
    DynamicMessage message = DynamicMessage.parseFrom(type, body);
    var form = new ProtobufForm();
    byte[] json = BoundedJson.write(bytes.length, out -> form.message(message, out));
    return new Decoder.Decoded(Form.PROTOBUF, json, form.complete);
  }

  private void message(MessageOrBuilder message, JsonGenerator out) throws IOException {
    out.writeStartObject();
    Descriptor descriptor = message.getDescriptorForType();
    complete &=
        message.getUnknownFields().asMap().isEmpty()
            && !descriptor.getFullName().equals("google.protobuf.Any");
    for (FieldDescriptor type : descriptor.getFields()) {
      // Without presence, a field that is absent from the bytes has its default value.
      if (type.hasPresence() && !message.hasField(type)) {
        continue;
      }
      out.writeFieldName(type.getName());
      if (type.isMapField()) {
        entries((List<?>) message.getField(type), out);
      } else if (type.isRepeated()) {
        out.writeStartArray();
        for (Object element : (List<?>) message.getField(type)) {
          value(type, element, out);
        }
        out.writeEndArray();
      } else {
        value(type, message.getField(type), out);
      }
    }
    FieldNumbers.write(message.getUnknownFields(), out, 0);
    out.writeEndObject();
  }

  private void entries(List<?> entries, JsonGenerator out) throws IOException {
    out.writeStartObject();
    for (Object each : entries) {
      Message entry = (Message) each;
      FieldDescriptor value = entry.getDescriptorForType().findFieldByNumber(2);
      Object key = entry.getField(entry.getDescriptorForType().findFieldByNumber(1));
      out.writeFieldName(key.toString());
      value(value, entry.getField(value), out);
    }
    out.writeEndObject();
  }

  private void value(FieldDescriptor type, Object value, JsonGenerator out) throws IOException {
    switch (value) {
      case Integer number when isUnsigned(type) -> out.writeNumber(Integer.toUnsignedLong(number));
      case Long number when isUnsigned(type) -> out.writeNumber(Long.toUnsignedString(number));
      case Integer number -> out.writeNumber(number);
      case Long number -> out.writeNumber(number);
      case Float number -> out.writeNumber(number);
      case Double number -> out.writeNumber(number);
      case Boolean flag -> out.writeBoolean(flag);
      case String text -> out.writeString(text);
      case ByteString bytes ->
          out.writeString(Base64.getEncoder().encodeToString(bytes.toByteArray()));
      case EnumValueDescriptor symbol when symbol.getIndex() < 0 ->
          out.writeNumber(symbol.getNumber());
      case EnumValueDescriptor symbol -> out.writeString(symbol.getName());
      case Message message -> message(message, out);
      default -> throw new IOException("unknown wire type: " + type.getType());
    }
  }

  private static boolean isUnsigned(FieldDescriptor type) {
    return switch (type.getType()) {
      case UINT32, UINT64, FIXED32, FIXED64 -> true;
      default -> false;
    };
  }
}
