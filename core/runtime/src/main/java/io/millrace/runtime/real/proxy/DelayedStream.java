package io.millrace.runtime.real.proxy;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// One direction of a proxied connection. It reads ahead while earlier bytes wait, so that delays
/// overlap as they do on a real link.
final class DelayedStream implements Runnable {
  private static final int READ_BYTES = 64 << 10;

  /// Allows 280 MB/s at a delay of 60 ms.
  private static final int MAX_BUFFERED_BYTES = 16 << 20;

  private static final byte[] END = new byte[0];

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Chunk(byte[] bytes, long dueNanos) {}

  private final Socket source;
  private final Socket target;
  private final long delayNanos;
  private final DelayProxy proxy;
  private final BlockingQueue<Chunk> chunks = new LinkedBlockingQueue<>();
  private final Semaphore freeBytes = new Semaphore(MAX_BUFFERED_BYTES);

  DelayedStream(Socket source, Socket target, Duration delay, DelayProxy proxy) {
    this.source = source;
    this.target = target;
    this.delayNanos = delay.toNanos();
    this.proxy = proxy;
  }

  /// Returns when the end of the stream is delivered or the target has disconnected.
  @Override
  public void run() {
    Thread reader = Thread.startVirtualThread(this::read);
    try {
      for (byte[] bytes = nextDue(); bytes.length > 0; bytes = nextDue()) {
        target.getOutputStream().write(bytes);
        freeBytes.release(bytes.length);
      }
      target.shutdownOutput();
    } catch (IOException | InterruptedException _) {
      reader.interrupt();
    }
  }

  private byte[] nextDue() throws InterruptedException {
    Chunk chunk = chunks.take();
    TimeUnit.NANOSECONDS.sleep(chunk.dueNanos - System.nanoTime());
    proxy.awaitHealed();
    return chunk.bytes;
  }

  private void read() {
    byte[] buffer = new byte[READ_BYTES];
    try {
      InputStream in = source.getInputStream();
      for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
        freeBytes.acquire(count);
        enqueue(Arrays.copyOf(buffer, count));
      }
    } catch (IOException | InterruptedException _) {
      // A reset is forwarded as the end of the stream.
    }
    enqueue(END);
  }

  private void enqueue(byte[] bytes) {
    chunks.add(new Chunk(bytes, System.nanoTime() + delayNanos));
  }
}
