package io.millrace.security.certificate;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Reads and writes single elements of ASN.1's distinguished encoding, which the JDK does not
/// export.
public final class Der {
  public static final int INTEGER = 0x02;
  public static final int OCTET_STRING = 0x04;
  public static final int SEQUENCE = 0x30;

  private Der() {}

  /// Consumes one element and returns its content.
  public static ByteBuffer content(ByteBuffer in) {
    in.get(); // the tag
    int length = in.get();
    if (length < 0) {
      byte[] digits = new byte[length & 0x7F];
      in.get(digits);
      length = new BigInteger(1, digits).intValue();
    }
    ByteBuffer content = in.slice(in.position(), length);
    in.position(in.position() + length);
    return content;
  }

  /// An element of less than 64 KiB.
  public static byte[] element(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xFF) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7F) {
      out.write(0x81);
    }
    out.write(length);
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
