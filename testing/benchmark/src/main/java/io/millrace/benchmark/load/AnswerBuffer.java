package io.millrace.benchmark.load;

import io.millrace.benchmark.wire.Link;
import io.millrace.runtime.CacheLines;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Collects what a connection receives and cuts it into answers. Keeps a partial answer in place.
final class AnswerBuffer {
  private final ByteBuffer in;
  private final ByteBuffer view;
  private int start;

  /// Receives each response, positioned after its correlation id.
  @FunctionalInterface
  interface Answers {
    void answer(int correlationId, ByteBuffer response);
  }

  /// @param bytes more than the largest answer takes
  AnswerBuffer(int bytes) {
    this.in = CacheLines.allocate(bytes);
    this.view = in.duplicate();
  }

  /// Reads what is there. Returns how many answers that completed.
  int receive(Link link, Answers answers) throws IOException {
    int count = 0;
    boolean filled;
    do {
      if (!in.hasRemaining()) {
        compact();
      }
      if (link.read(in) < 0) {
        throw new LoadException("the broker closed a connection");
      }
      filled =
          !in.hasRemaining(); // A link that decrypts may hold more, of which no selector tells.
      count += cut(answers);
    } while (filled);
    return count;
  }

  private int cut(Answers answers) {
    int count = 0;
    while (in.position() - start >= Integer.BYTES) {
      int size = in.getInt(start);
      if (size < Integer.BYTES || size > in.capacity() - Integer.BYTES) {
        throw new LoadException("an answer of " + size + " bytes");
      }
      if (in.position() - start < Integer.BYTES + size) {
        break;
      }
      view.limit(start + Integer.BYTES + size).position(start + Integer.BYTES);
      answers.answer(view.getInt(), view);
      start += Integer.BYTES + size;
      count++;
    }
    if (start == in.position()) {
      in.clear();
      start = 0;
    }
    return count;
  }

  private void compact() {
    in.flip().position(start).compact();
    start = 0;
  }
}
