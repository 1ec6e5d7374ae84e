package io.millrace.management.hot;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/// A record's key. Equal bytes are equal keys, with the same hash in every process.
public final class RecordKey {

  private static final String PLAIN = "-_.~";

  private final byte[] bytes;

  private RecordKey(byte[] bytes) {
    this.bytes = bytes;
  }

  /// Takes the array over.
  public static RecordKey of(byte[] bytes) {
    return new RecordKey(bytes);
  }

  public static RecordKey of(String text) {
    return new RecordKey(text.getBytes(StandardCharsets.UTF_8));
  }

  /// Not to be changed.
  public byte[] bytes() {
    return bytes;
  }

  /// For people: the text that the bytes are in UTF-8, else `0x` and their hex digits.
  public String text() {
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      if (text.codePoints().noneMatch(Character::isISOControl)) {
        return text;
      }
    } catch (CharacterCodingException _) {
      // Not every key is a text.
    }
    return "0x" + HexFormat.of().formatHex(bytes);
  }

  /// For files and programs: letters, digits and `-_.~` as they are, other bytes as `%XX`.
  @JsonValue
  public String encoded() {
    StringBuilder text = new StringBuilder(bytes.length + 8);
    HexFormat hex = HexFormat.of().withUpperCase();
    for (byte b : bytes) {
      if ((b >= 'a' && b <= 'z')
          || (b >= 'A' && b <= 'Z')
          || (b >= '0' && b <= '9')
          || PLAIN.indexOf(b) >= 0) {
        text.append((char) b);
      } else {
        text.append('%').append(hex.toHexDigits(b));
      }
    }
    return text.toString();
  }

  /// @throws IllegalArgumentException where [#encoded] cannot have written it
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static RecordKey decode(String encoded) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(encoded.length());
    for (int i = 0; i < encoded.length(); i++) {
      char c = encoded.charAt(i);
      if (c != '%') {
        if (c > 0x7f) {
          throw new IllegalArgumentException("a key with the character " + (int) c);
        }
        bytes.write(c);
      } else if (i + 2 < encoded.length()) {
        bytes.write(HexFormat.fromHexDigits(encoded, i + 1, i + 3));
        i += 2;
      } else {
        throw new IllegalArgumentException("a key that ends in the middle of %XX");
      }
    }
    return new RecordKey(bytes.toByteArray());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RecordKey key && Arrays.equals(bytes, key.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return text();
  }
}
