package io.millrace.log.codec;

import org.jspecify.annotations.Nullable;

/// Takes the headers of a record as far as it wants them.
public interface HeaderReader {

  /// Wants none.
  HeaderReader NONE =
      new HeaderReader() {
        @Override
        public int nameBytes(int index) {
          return 0;
        }

        @Override
        public int valueBytes(int index) {
          return 0;
        }

        @Override
        public void header(int index, byte[] name, byte @Nullable [] value, int valueSize) {}
      };

  /// How much of a header's name is wanted.
  int nameBytes(int index);

  /// How much of its value is wanted.
  int valueBytes(int index);

  /// @param value null where the header has none
  /// @param valueSize bytes of the whole value
  void header(int index, byte[] name, byte @Nullable [] value, int valueSize);
}
