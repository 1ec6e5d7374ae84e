package io.millrace.simulation.bucket;

import io.millrace.network.request.connection.Answer;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.ObjectStore;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// One process's way to the [Bucket]. A request that has left takes effect whatever becomes of the
/// process.
public final class VirtualObjectStore implements ObjectStore {
  private static final long USUAL_NANOS = 8_000_000L;
  private static final long SLOW_NANOS = 300_000_000L;
  private static final long LATE_NANOS = 4_000_000_000L;

  private final VirtualWorld world;
  private final VirtualNode process;
  private final Bucket bucket;
  private final StoreWeather weather;
  private final EventLoop thread;
  private final RandomGenerator random;
  private int underWay;

  /// What the process makes of the store's answer.
  @FunctionalInterface
  private interface Reply<T> {
    T take() throws IOException;
  }

  public VirtualObjectStore(
      VirtualWorld world, VirtualNode process, Bucket bucket, StoreWeather weather) {
    this.world = world;
    this.process = process;
    this.bucket = bucket;
    this.weather = weather;
    this.thread = process.dedicatedLoop("object-store");
    this.random = process.entropy().stream("object store");
  }

  @Override
  public void put(String key, long bytes, Supplier<InputStream> content, Answer<String> then) {
    long sentNanos = world.nanos();
    byte[] all;
    try (InputStream in = content.get()) {
      all = in.readNBytes(Math.toIntExact(bytes));
    } catch (IOException e) {
      answer(failure(e), then);
      return;
    }
    send(
        has(StoreFault.LATE_UPLOAD) ? random.nextLong(LATE_NANOS) : 0,
        then,
        () -> {
          boolean whole = !has(StoreFault.HALF_UPLOAD);
          ByteBuffer kept = ByteBuffer.wrap(all, 0, whole ? all.length : all.length / 2);
          bucket.put(key, new Bucket.Stored(kept, whole, process, sentNanos, world.nanos()));
          return whole || random.nextBoolean()
              ? () -> key
              : failure(new IOException("broken pipe"));
        });
  }

  @Override
  public <T> void get(
      String key, long position, long length, RangeReader<T> reader, Answer<T> then) {
    send(
        0,
        then,
        () -> {
          Bucket.Stored object = bucket.get(key);
          if (object == null) {
            return failure(new NoSuchFileException(key));
          }
          int size = object.content().limit();
          int from = (int) Math.min(position, size);
          byte[] range = new byte[(int) Math.min(length == TO_END ? size : length, size - from)];
          object.content().get(from, range);
          if (range.length > 0 && has(StoreFault.DAMAGED_RANGE)) {
            range[random.nextInt(range.length)] ^= 1;
          }
          return () -> reader.read(new ByteArrayInputStream(range));
        });
  }

  @Override
  public void list(String folder, Answer<List<ObjectStore.Entry>> then) {
    send(
        0,
        then,
        () -> {
          long ageNanos = has(StoreFault.OLD_LISTING) ? random.nextLong(LATE_NANOS) : 0;
          List<ObjectStore.Entry> entries = bucket.list(folder, world.nanos() - ageNanos);
          return () -> entries;
        });
  }

  @Override
  public void delete(String key, Answer<String> then) {
    send(
        0,
        then,
        () -> {
          bucket.delete(key, world.nanos());
          return () -> key;
        });
  }

  private <T> void send(long delayNanos, Answer<T> then, Supplier<Reply<T>> effect) {
    if (has(StoreFault.HANG)) {
      return;
    }
    long wayNanos =
        random.nextLong(USUAL_NANOS)
            + (has(StoreFault.SLOW) || weather.isSlowFor(process.name()) ? SLOW_NANOS : 0);
    underWay++;
    world.at(world.nanos() + delayNanos + wayNanos, () -> arrive(effect, then));
  }

  private <T> void arrive(Supplier<Reply<T>> effect, Answer<T> then) {
    if (--underWay > 0 && has(StoreFault.THROTTLE)) {
      answer(failure(new IOException("503 Slow Down")), then);
    } else if (has(StoreFault.FAIL)) {
      answer(failure(new IOException("500 Internal Error")), then);
    } else {
      Reply<T> reply = effect.get();
      if (!has(StoreFault.LOST_ANSWER)) {
        answer(reply, then);
      } else if (random.nextBoolean()) {
        answer(failure(new IOException("connection reset")), then);
      }
    }
  }

  private <T> void answer(Reply<T> reply, Answer<T> then) {
    thread.execute(() -> {
      try {
        then.onDone(reply.take());
      } catch (IOException e) {
        then.onFailed(e);
      }
    });
  }

  private static <T> Reply<T> failure(IOException cause) {
    return () -> {
      throw cause;
    };
  }

  private boolean has(StoreFault fault) {
    return weather.hits(fault, random);
  }
}
