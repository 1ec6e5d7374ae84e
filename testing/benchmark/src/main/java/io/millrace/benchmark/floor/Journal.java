package io.millrace.benchmark.floor;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Makes the batches of `acks=all` durable before they are acknowledged, on a thread of its own.
///
/// The batches that arrive in one turn of the event loop, or during the previous sync, form a
/// group. It takes one padded write to a preallocated ring, and one sync. A group of bulk data is
/// not written again: its files are synced, in parallel. Nobody reads the ring.
final class Journal {
  private static final int BLOCK_BYTES = 4 << 10;
  private static final int RING_BYTES = 16 << 20;
  private static final int BULK_BYTES_PER_FILE = 32 << 10;

  private final Executor loop;
  private final boolean isEnabled;
  private final FileChannel ring;
  private final ExecutorService fileSyncs = Executors.newCachedThreadPool();
  private final Runnable wake = this::wake;
  private long position;

  // Guarded by this.
  private Batches open = new Batches();

  // Of the event loop.
  private int waiting;
  private boolean hasAdded;
  private boolean isWakeRequested;

  private static final class Batches {
    final ByteBuf bytes = Unpooled.directBuffer(BLOCK_BYTES);
    final Set<Replica> replicas = new LinkedHashSet<>();
    List<Runnable> steps = new ArrayList<>();
  }

  /// @param isEnabled false for `write.caching=true`
  Journal(Path directory, Executor loop, boolean isEnabled) throws IOException {
    this.loop = loop;
    this.isEnabled = isEnabled;
    ring = FileChannel.open(Files.createTempFile(directory, null, null), StandardOpenOption.WRITE);
    var zeros = ByteBuffer.allocateDirect(BLOCK_BYTES);
    for (int block = 0; isEnabled && block < RING_BYTES / BLOCK_BYTES; block++) {
      write(zeros.clear());
    }
    ring.force(true);
  }

  /// The caller follows with [#afterSync].
  void add(Replica replica, ByteBuffer batch) {
    if (isEnabled) {
      hasAdded = true;
      synchronized (this) {
        open.bytes.writeBytes(batch);
        open.replicas.add(replica);
      }
    }
  }

  /// Runs the step on the event loop when all batches so far are durable, after the earlier steps.
  void afterSync(Runnable step) {
    if (!hasAdded && waiting == 0) {
      step.run();
      return;
    }
    hasAdded = false;
    waiting++;
    synchronized (this) {
      open.steps.add(step);
    }
    if (!isWakeRequested) {
      isWakeRequested = true;
      loop.execute(wake);
    }
  }

  private synchronized void wake() {
    isWakeRequested = false;
    notifyAll();
  }

  /// Does not return.
  void run() throws IOException, InterruptedException, ExecutionException {
    for (var group = new Batches(); ; ) {
      group = exchange(group);
      sync(group);
      List<Runnable> steps = group.steps;
      group.steps = new ArrayList<>();
      group.bytes.clear();
      group.replicas.clear();
      loop.execute(() -> {
        steps.forEach(Runnable::run);
        waiting -= steps.size();
      });
    }
  }

  private synchronized Batches exchange(Batches empty) throws InterruptedException {
    while (open.steps.isEmpty()) {
      wait();
    }
    Batches full = open;
    open = empty;
    return full;
  }

  private void sync(Batches group) throws IOException, InterruptedException, ExecutionException {
    int bytes = group.bytes.readableBytes();
    if (bytes < (long) BULK_BYTES_PER_FILE * group.replicas.size()) {
      write(group.bytes.writeZero(Math.floorMod(-bytes, BLOCK_BYTES)).nioBuffer());
      ring.force(false);
      return;
    }
    List<Callable<Boolean>> syncs =
        group.replicas.stream().<Callable<Boolean>>map(replica -> replica::sync).toList();
    for (Future<Boolean> sync : fileSyncs.invokeAll(syncs)) {
      var _ = sync.get();
    }
  }

  private void write(ByteBuffer blocks) throws IOException {
    if (position + blocks.remaining() > RING_BYTES) {
      position = 0;
    }
    while (blocks.hasRemaining()) {
      position += ring.write(blocks, position);
    }
  }
}
