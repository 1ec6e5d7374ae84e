package io.millrace.console.records.schema;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/// Reads Avro's binary encoding. Whatever a length claims, no more is allocated than is there.
final class ByteReader {

  private final ByteBuffer bytes;

  ByteReader(byte[] bytes, int from) {
    this.bytes = ByteBuffer.wrap(bytes, from, bytes.length - from).order(ByteOrder.LITTLE_ENDIAN);
  }

  private void expect(long more) throws IOException {
    if (more < 0 || more > bytes.remaining()) {
      throw new IOException("the data is truncated");
    }
  }

  /// A zigzag varint of up to 64 bits.
  long number() throws IOException {
    long raw = 0;
    for (int shift = 0; shift < 70; shift += 7) {
      expect(1);
      byte next = bytes.get();
      raw |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return raw >>> 1 ^ -(raw & 1);
      }
    }
    throw new IOException("a number has too many bytes");
  }

  byte single() throws IOException {
    expect(1);
    return bytes.get();
  }

  float float32() throws IOException {
    expect(Float.BYTES);
    return bytes.getFloat();
  }

  double float64() throws IOException {
    expect(Double.BYTES);
    return bytes.getDouble();
  }

  byte[] bytes(long length) throws IOException {
    expect(length);
    byte[] read = new byte[(int) length];
    bytes.get(read);
    return read;
  }

  String text() throws IOException {
    return new String(bytes(number()), StandardCharsets.UTF_8);
  }

  int position() {
    return bytes.position();
  }

  boolean isAtEnd() {
    return !bytes.hasRemaining();
  }
}
