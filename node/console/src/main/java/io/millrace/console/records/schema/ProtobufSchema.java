package io.millrace.console.records.schema;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.millrace.admin.records.value.Decoder;
import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// A file of Protobuf's messages. In front of a value stand the places of its message in the file.
record ProtobufSchema(FileDescriptor file) implements CompiledSchema {

  private static final int MOST_NESTED = 100;

  /// @param files descriptors in Base64 by the names under which others import them; the last one
  ///   is meant, and follows what it imports
  static ProtobufSchema of(Map<String, String> files) throws IOException {
    Map<String, FileDescriptor> built = new HashMap<>();
    ProtobufImports.BUILT_IN.forEach(file -> built.put(file.getName(), file));
    FileDescriptor last = null;
    try {
      for (Map.Entry<String, String> file : files.entrySet()) {
        var proto = FileDescriptorProto.parseFrom(Base64.getDecoder().decode(file.getValue()));
        FileDescriptor[] imports =
            proto.getDependencyList().stream()
                .map(built::get)
                .filter(Objects::nonNull)
                .toArray(FileDescriptor[]::new);
        // Imports are resolved by file name, which a registry does not preserve.
        last =
            FileDescriptor.buildFrom(
                proto.toBuilder().setName(file.getKey()).build(), imports, true);
        built.put(file.getKey(), last);
      }
    } catch (DescriptorValidationException | IllegalArgumentException e) {
      throw new IOException("invalid Protobuf schema: " + e.getMessage(), e);
    }
    if (last == null) {
      throw new IOException("no schema");
    }
    return new ProtobufSchema(last);
  }

  @Override
  public Decoder.Decoded decode(Framing.Frame frame) throws IOException {
    if (!frame.indexed()) {
      throw new IOException("the record has no message indexes");
    }
    var in = new ByteReader(frame.bytes(), frame.from());
    long count = in.number();
    if (count < 0 || count > MOST_NESTED) {
      throw new IOException("no message is named");
    }
    // The first message of a file is written as an empty list.
    Descriptor type = at(file.getMessageTypes(), count == 0 ? 0 : in.number());
    for (int i = 1; i < count; i++) {
      type = at(type.getNestedTypes(), in.number());
    }
    return ProtobufForm.decode(type, frame.bytes(), in.position());
  }

  private static Descriptor at(List<Descriptor> types, long index) throws IOException {
    if (index < 0 || index >= types.size()) {
      throw new IOException("no such message in " + types.size());
    }
    return types.get((int) index);
  }

  /// Passes the places without a schema.
  static int bodyOf(byte[] bytes, int from) throws IOException {
    var in = new ByteReader(bytes, from);
    long count = in.number();
    for (long i = 0; i < count; i++) {
      in.number();
    }
    return in.position();
  }
}
