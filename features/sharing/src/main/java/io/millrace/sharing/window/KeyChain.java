package io.millrace.sharing.window;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.HexFormat;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// The unfinished offsets of one key in ascending order, or one record without a key.
final class KeyChain {
  private static final int FILTER_BITS = 4_096;

  final long hash;

  /// The lost locks whose deadline has not passed.
  int lostLocks;

  /// Whether the record of those locks is finished, so that its successor waits for them.
  boolean held;

  /// Whether it waits for nothing but the end of its hold.
  boolean parked;

  private final byte @Nullable [] prefix;
  private long[] offsets = new long[1];
  private int from;
  private int to;

  KeyChain(LogEntry.Key key) {
    this.hash = key.hash();
    this.prefix = Utils.toNullableArray(key.prefix());
  }

  boolean hasKey() {
    return prefix != null;
  }

  /// The key's index in a bit set that stands for a set of keys.
  int bit() {
    return Math.floorMod(Long.hashCode(hash), FILTER_BITS);
  }

  int size() {
    return to - from;
  }

  long first() {
    return offsets[from];
  }

  void add(long offset) {
    if (to == offsets.length) {
      resize();
    }
    offsets[to++] = offset;
  }

  void removeFirst() {
    from++;
    if (size() < offsets.length / 4) {
      resize();
    }
  }

  private void resize() {
    offsets = Arrays.copyOfRange(offsets, from, to + size() / 2 + 1);
    to -= from;
    from = 0;
  }

  /// The beginning of the key: as text if it is printable UTF-8, and otherwise hexadecimal.
  String name() {
    byte[] bytes = prefix == null ? new byte[0] : prefix;
    String text = new String(bytes, UTF_8);
    return text.chars().noneMatch(it -> it == 0xfffd || Character.isISOControl(it))
        ? text
        : "0x" + HexFormat.of().formatHex(bytes);
  }
}
