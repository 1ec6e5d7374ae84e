package io.millrace.cli.records;

import io.millrace.toolkit.input.ChunkStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A pipe or a terminal. What comes without a pause is looked at first, up to limits of bytes and
/// of time. What comes later can only be looked at as it comes.
///
/// A thread of its own reads, so that whoever waits for input can still notice something else.
final class StreamInput implements Input {
  private static final int CHUNK_BYTES = 1 << 16;
  private static final int WAITING_CHUNKS = 16;
  private static final int PREVIEW_BYTES = 16 << 20;

  /// A steady trickle, as of `tail -f`, never pauses and would need hours for [#PREVIEW_BYTES].
  private static final long PREVIEW_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long PAUSE_MS = 300;
  private static final long LOOK_MS = 200;

  /// Something that came: bytes, the end, or a failure.
  private record Chunk(byte[] bytes, boolean end, @Nullable IOException failure) {}

  private final InputStream in;
  private final BlockingQueue<Chunk> chunks = new ArrayBlockingQueue<>(WAITING_CHUNKS);
  private final ByteArrayOutputStream beginning = new ByteArrayOutputStream();
  private @Nullable Chunk last;
  private boolean begun;
  private Runnable whileWaiting = () -> {};

  StreamInput(InputStream in) {
    this.in = in;
    var reader = new Thread(this::read, "input");
    reader.setDaemon(true);
    reader.start();
  }

  /// Has this called now and then while nothing comes. What it throws ends the waiting.
  void whileWaiting(Runnable look) {
    whileWaiting = look;
  }

  private void read() {
    try {
      Chunk chunk;
      do {
        chunk = chunk();
        chunks.put(chunk);
      } while (!chunk.end());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private Chunk chunk() {
    try {
      byte[] bytes = new byte[CHUNK_BYTES];
      int count = in.read(bytes);
      return count < 0
          ? new Chunk(new byte[0], true, null)
          : new Chunk(Arrays.copyOf(bytes, count), false, null);
    } catch (IOException e) {
      return new Chunk(new byte[0], true, e);
    }
  }

  @Override
  public InputStream preview() throws IOException {
    if (!begun) {
      begun = true;
      Chunk next = next();
      long deadline = System.nanoTime() + PREVIEW_NANOS;
      while (next != null) {
        beginning.writeBytes(next.bytes());
        boolean enough = beginning.size() >= PREVIEW_BYTES || System.nanoTime() - deadline > 0;
        next = next.end() || enough ? null : poll(PAUSE_MS);
      }
    }
    byte[] known = beginning.toByteArray();
    int end = known.length;
    // The last line may go on.
    while (!isWhole() && end > 0 && known[end - 1] != '\n') {
      end--;
    }
    return new ByteArrayInputStream(known, 0, end);
  }

  @Override
  public boolean isWhole() {
    return last != null;
  }

  @Override
  public InputStream all() throws IOException {
    preview();
    return new SequenceInputStream(new ByteArrayInputStream(beginning.toByteArray()), new Rest());
  }

  /// The next chunk, however long that takes.
  private Chunk next() throws IOException {
    if (last != null) {
      return last;
    }
    Chunk chunk = poll(LOOK_MS);
    while (chunk == null) {
      whileWaiting.run();
      chunk = poll(LOOK_MS);
    }
    return chunk;
  }

  private @Nullable Chunk poll(long patienceMs) throws IOException {
    try {
      Chunk chunk = chunks.poll(patienceMs, TimeUnit.MILLISECONDS);
      if (chunk != null && chunk.failure() != null) {
        throw chunk.failure();
      }
      last = chunk != null && chunk.end() ? chunk : last;
      return chunk;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  @Override
  public void close() {
    // The thread may wait in a read, which holds the stream's lock until something comes.
  }

  /// What comes after the beginning.
  private final class Rest extends ChunkStream {
    @Override
    protected byte @Nullable [] next() throws IOException {
      Chunk chunk = StreamInput.this.next();
      return chunk.end() ? null : chunk.bytes();
    }

    @Override
    public int available() {
      return left();
    }
  }
}
