package io.millrace.console.records.schema;

import static io.millrace.metadata.json.JsonStreams.FACTORY;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/// Writes JSON that cannot outgrow its source by much: a list of a billion nulls takes 5 bytes.
final class BoundedJson {

  private static final int ALWAYS_ALLOWED = 1 << 20;
  private static final int GROWTH = 16;
  private static final int MOST = 128 << 20;

  /// Writes one value.
  @FunctionalInterface
  interface Source {
    void writeTo(JsonGenerator out) throws IOException;
  }

  private BoundedJson() {}

  /// @param bytes of what the JSON is made of
  static byte[] write(int bytes, Source source) throws IOException {
    long allowed = Math.min(MOST, ALWAYS_ALLOWED + (long) GROWTH * bytes);
    var buffer =
        new ByteArrayOutputStream(Math.max(64, 2 * Math.min(bytes, 1 << 20))) {
          @Override
          public synchronized void write(byte[] from, int at, int length) {
            if (count + (long) length > allowed) {
              throw new TooLargeException();
            }
            super.write(from, at, length);
          }
        };
    try (JsonGenerator out = FACTORY.createGenerator(buffer)) {
      source.writeTo(out);
    } catch (TooLargeException _) {
      throw new IOException(
          "a value of " + bytes + " bytes decodes to more than " + allowed + " bytes");
    }
    return buffer.toByteArray();
  }

  private static final class TooLargeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    TooLargeException() {
      super("", null, false, false);
    }
  }
}
