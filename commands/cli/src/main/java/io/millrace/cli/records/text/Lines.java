package io.millrace.cli.records.text;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The lines of an input without their ends (`\n` or `\r\n`). The last one need not have one.
final class Lines {
  private final InputStream in;
  private final byte[] buffer = new byte[1 << 16];
  private int at;
  private int end;
  private long number;
  private boolean ended;

  Lines(InputStream in) {
    this.in = in;
  }

  /// The next line; null at the end.
  byte @Nullable [] next() throws IOException {
    if (!fill()) {
      return null;
    }
    var earlier = new ByteArrayOutputStream(0);
    do {
      int start = at;
      while (at < end && buffer[at] != '\n') {
        at++;
      }
      ended = at < end;
      if (ended && earlier.size() == 0) {
        return line(buffer, start, at++);
      }
      earlier.write(buffer, start, at - start);
      at += ended ? 1 : 0;
    } while (!ended && fill());
    return line(earlier.toByteArray(), 0, earlier.size());
  }

  private byte[] line(byte[] bytes, int from, int to) {
    number++;
    return Arrays.copyOfRange(bytes, from, to > from && bytes[to - 1] == '\r' ? to - 1 : to);
  }

  private boolean fill() throws IOException {
    if (at == end) {
      at = 0;
      end = Math.max(0, in.read(buffer));
    }
    return end > 0;
  }

  /// The number of the line that was read last, from 1.
  long number() {
    return number;
  }

  /// Whether the input is one line with `\r` inside: the line ends of old Macs.
  boolean isOldMac(byte[] line) {
    if (number == 1 && !ended) {
      for (byte each : line) {
        if (each == '\r') {
          return true;
        }
      }
    }
    return false;
  }

  /// Whether a line is empty or holds only spaces.
  static boolean isBlank(byte[] line) {
    for (byte each : line) {
      if (each != ' ' && each != '\t' && each != '\r') {
        return false;
      }
    }
    return true;
  }
}
