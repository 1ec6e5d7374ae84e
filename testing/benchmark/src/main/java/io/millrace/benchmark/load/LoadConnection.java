package io.millrace.benchmark.load;

import io.millrace.benchmark.wire.Link;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/// One connection of a [ClosedLoop]: keeps `depth` requests in flight. Small frames are gathered
/// and leave in one write, large ones are written from where they are.
///
/// Invariants: `0 <= sent - answered <= depth`; answers come in the order of requests, so that the
/// ring of send times needs `depth` places; `large` is what remains of the last frame taken from
/// the traffic.
final class LoadConnection implements AnswerBuffer.Answers, AutoCloseable {
  private static final int GATHERED_BYTES = 16 * 1024;

  private final Link link;
  private final SelectionKey key;
  private final Traffic traffic;
  private final int depth;
  private final long[] sentNanos;
  private final AnswerBuffer in;
  private final ByteBuffer gathered = ByteBuffer.allocateDirect(GATHERED_BYTES).flip();
  private @Nullable ByteBuffer large;
  private Histogram latencyNanos = new Histogram(1);
  private int sent;
  private int answered;

  LoadConnection(Link link, Selector selector, Traffic traffic, int depth, int receiveBytes)
      throws IOException {
    this.traffic = traffic;
    this.depth = depth;
    this.sentNanos = new long[depth];
    this.in = new AnswerBuffer(receiveBytes);
    this.link = link;
    link.channel().configureBlocking(false);
    this.key = link.channel().register(selector, SelectionKey.OP_READ, this);
  }

  /// Sends as much as depth, traffic and socket allow.
  void send(ClosedLoop loop) throws IOException {
    while (flushed()) {
      if (!take(loop)) {
        key.interestOps(SelectionKey.OP_READ);
        return;
      }
    }
    key.interestOps(SelectionKey.OP_READ | SelectionKey.OP_WRITE);
  }

  /// Reads what is there and hands every whole answer to the traffic. Returns their number.
  int receive(Histogram latencyNanos) throws IOException {
    this.latencyNanos = latencyNanos;
    return in.receive(link, this);
  }

  @Override
  public void answer(int correlationId, ByteBuffer response) {
    traffic.answered(response);
    latencyNanos.recordValue(System.nanoTime() - sentNanos[answered % depth]);
    answered++;
  }

  /// Takes frames from the traffic: many small ones, or a single large one. Returns whether there
  /// was any.
  private boolean take(ClosedLoop loop) {
    boolean taken = false;
    gathered.clear();
    while (sent - answered < depth && loop.mayStart()) {
      ByteBuffer frame = traffic.next(sent);
      if (frame == null) {
        break;
      }
      sentNanos[sent % depth] = System.nanoTime();
      sent++;
      taken = true;
      loop.started();
      if (frame.remaining() > gathered.remaining()) {
        large = frame;
        break;
      }
      gathered.put(frame);
    }
    gathered.flip();
    return taken;
  }

  private boolean flushed() throws IOException {
    if (!link.write(gathered)) {
      return false;
    }
    if (large != null) {
      if (!link.write(large)) {
        return false;
      }
      large = null;
    }
    return true;
  }

  @Override
  public void close() throws IOException {
    link.close();
  }
}
