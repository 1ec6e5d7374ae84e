package io.millrace.admin.records.read;

import io.millrace.log.codec.HeaderReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects the headers of a record. A header of 2 bytes becomes objects of 100, so their number is
/// limited, too.
final class HeaderList implements HeaderReader {

  private final List<StoredRecord.Header> headers = new ArrayList<>();
  private final int most;
  private int bytesLeft;
  private boolean whole = true;

  HeaderList(Reach reach) {
    most = reach.headers();
    bytesLeft = reach.headerBytes();
  }

  @Override
  public int nameBytes(int index) {
    return index < most ? bytesLeft : 0;
  }

  @Override
  public int valueBytes(int index) {
    return index < most ? bytesLeft : 0;
  }

  @Override
  public void header(int index, byte[] name, byte @Nullable [] value, int valueSize) {
    // Of a name that fills what is left, nobody knows whether it goes on.
    whole &=
        index < most && name.length < bytesLeft && (value == null || value.length == valueSize);
    if (index < most) {
      headers.add(
          new StoredRecord.Header(
              new String(name, StandardCharsets.UTF_8), new StoredBytes(value, valueSize)));
      bytesLeft = Math.max(0, bytesLeft - name.length - (value == null ? 0 : value.length));
    }
  }

  /// Whether these are all, each as it is.
  boolean isWhole() {
    return whole;
  }

  List<StoredRecord.Header> headers() {
    return headers;
  }
}
