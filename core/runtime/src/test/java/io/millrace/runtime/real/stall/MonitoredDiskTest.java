package io.millrace.runtime.real.stall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.DiskStalledException;
import io.millrace.runtime.real.file.NioDisk;
import io.millrace.runtime.real.kernel.TimeSlice;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Real threads over files whose calls the test holds.
@Timeout(60)
class MonitoredDiskTest implements DiskMonitor.Owner, DiskMonitor.Guard {
  @TempDir Path home;
  private final Watchdog watchdog = new Watchdog();
  private final CountDownLatch repaired = new CountDownLatch(1);
  private final CountDownLatch stalled = new CountDownLatch(1);
  private final Object guard = new Object();
  private final List<String> events = new CopyOnWriteArrayList<>();
  private volatile String hangingCall = "";
  private volatile boolean needsCpu;
  private final AtomicInteger largestTransfer = new AtomicInteger();
  private MonitoredDisk disk;
  private DiskMonitor monitor;
  private DiskFile file;

  @BeforeEach
  void open() throws IOException {
    disk =
        new MonitoredDisk(held(Disk.class, new NioDisk()), watchdog, watchdog.helpers(), () -> {});
    monitor = disk.monitor(home, this);
    file = disk.open(home.resolve("segment"));
    file.write(ByteBuffer.wrap(new byte[] {1}), 0);
  }

  @AfterEach
  void close() {
    repaired.countDown();
    file.release();
    watchdog.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLoopAbandonsAWriteAndItsRollbackRunsAfterIt(boolean virtual) throws Exception {
    hangingCall = "write";
    onLoop(
        virtual,
        () -> {
          synchronized (guard) {
            assertThatThrownBy(() -> file.write(ByteBuffer.allocate(9), 1))
                .isInstanceOf(DiskStalledException.class);
            assertThat(Thread.holdsLock(guard)).isTrue();
          }
          file.truncate(1);
          assertThatThrownBy(file::size).isInstanceOf(DiskStalledException.class);
          assertThat(disk.exists(home.resolve("unknown"))).isTrue();
        });
    assertThat(monitor.sample().pendingNanos()).isGreaterThanOrEqualTo(DiskMonitor.TIMEOUT_NANOS);
    repaired.countDown();
    assertThat(disk.read(file.path())).containsExactly(1);
    assertThat(monitor.isBlocked()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"read", "write"})
  void anAbandonedCallDoesNotUseTheLoopsBuffer(String call) throws Exception {
    hangingCall = call;
    ByteBuffer reused = ByteBuffer.allocateDirect(1).put(0, (byte) 1);
    onLoop(
        true,
        () ->
            assertThatThrownBy(
                    call.equals("read") ? () -> file.read(reused, 0) : () -> file.write(reused, 0))
                .isInstanceOf(DiskStalledException.class));
    reused.put(0, (byte) 7);
    repaired.countDown();
    assertThat(disk.read(file.path())).containsExactly(1);
    assertThat(reused.get(0)).isEqualTo((byte) 7);
  }

  @Test
  void aLoopTransfersMoreThanItsCallBuffer() throws Exception {
    byte[] content = new byte[3 * LoopCall.BUFFER_BYTES + 5];
    new Random(1).nextBytes(content);
    ByteBuffer read = ByteBuffer.allocate(content.length + 9);
    onLoop(
        true,
        () -> {
          file.write(ByteBuffer.allocateDirect(content.length).put(0, content), 1);
          assertThat(file.read(read, 1)).isEqualTo(content.length);
        });
    assertThat(read.flip()).isEqualTo(ByteBuffer.wrap(content));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLargeRecordIsTransferredInBoundedCalls(boolean onLoop) throws Exception {
    byte[] content = new byte[2 * MonitoredFile.MAX_CALL_BYTES + 5];
    new Random(1).nextBytes(content);
    ByteBuffer written = ByteBuffer.allocateDirect(content.length + 3).put(3, content).position(3);
    ByteBuffer read = ByteBuffer.allocate(2 * content.length);
    DiskAction.Command transfer =
        () -> {
          file.write(written, 1);
          assertThat(file.read(read, 1)).isEqualTo(content.length);
        };

    if (onLoop) {
      onLoop(true, transfer);
    } else {
      transfer.execute();
    }

    assertThat(written.hasRemaining()).isFalse();
    assertThat(read.flip()).isEqualTo(ByteBuffer.wrap(content));
    assertThat(largestTransfer).hasValueLessThanOrEqualTo(MonitoredFile.MAX_CALL_BYTES);
  }

  /// To the scheduler, a thread that spins has the same state as one that is starved.
  @Test
  @EnabledOnOs(OS.LINUX)
  void callsThatNeedOnlyCpuTimeDoNotHang() throws Exception {
    hangingCall = "write";
    needsCpu = true;
    DiskAction.Command write = () -> file.write(ByteBuffer.allocate(1), 1);
    var onLoop = new FutureTask<>(write::run);
    var onWorker = new FutureTask<>(write::run);
    watchdog.startLoop("loop", true, TimeSlice::prompt, onLoop);
    watchdog.helpers().execute(onWorker);

    for (int tick = 0; tick < 2 * Watchdog.TIMEOUT_TICKS; tick++) {
      LockSupport.parkNanos(Watchdog.TICK_NANOS);
      assertThat(monitor.sample().pendingNanos()).isLessThan(DiskMonitor.TIMEOUT_NANOS);
    }

    repaired.countDown();
    onLoop.get();
    onWorker.get();
  }

  @Test
  void theCallOfAWorkerAgesWhileItWaitsForTheDisk() {
    hangingCall = "size";
    watchdog.helpers().execute(new FutureTask<>(file::size));
    while (monitor.sample().pendingNanos() < Watchdog.TICK_NANOS) {
      LockSupport.parkNanos(Watchdog.TICK_NANOS);
    }
    assertThat(monitor.sample().pendingSyncNanos()).isZero();
  }

  @Test
  void anAbandonedLargeWriteStopsAfterItsCopiedPart() throws Exception {
    hangingCall = "write";
    ByteBuffer large = ByteBuffer.allocateDirect(2 * LoopCall.BUFFER_BYTES);
    onLoop(
        true,
        () ->
            assertThatThrownBy(() -> file.write(large, 1))
                .isInstanceOf(DiskStalledException.class));
    repaired.countDown();

    assertThat(file.size()).isEqualTo(8192);
  }

  @Test
  void tailReadersGetTheAppendedBytesAndVerifiersSeeCorruption() throws Exception {
    watchdog.close(); // Stops the clock that expires the cache.
    appendCached(2, 3);
    Files.write(file.path(), new byte[] {1, 9, 9});

    ByteBuffer stored = ByteBuffer.allocate(2);
    file.read(stored, 1);

    assertThat(stored.array()).containsExactly(9, 9);
    assertThat(recent(2)).containsExactly(2, 3);
  }

  @Test
  void tailReadersSeeATruncationAndTheNextLeadersRecords() throws Exception {
    appendCached(2, 3);

    file.truncate(2);
    assertThat(recent(2)).containsExactly(2);

    onLoop(true, () -> file.write(ByteBuffer.wrap(new byte[] {4}), 2));
    assertThat(recent(2)).containsExactly(2, 4);
  }

  @Test
  void tailReadersSeeAWorkersRepair() throws Exception {
    appendCached(2, 3);

    file.write(ByteBuffer.wrap(new byte[] {5}), 1);

    assertThat(recent(2)).containsExactly(5, 3);
  }

  private void appendCached(int first, int second) throws Exception {
    assertThat(recent(1)).isEmpty();
    onLoop(
        true,
        () -> {
          file.write(ByteBuffer.wrap(new byte[] {(byte) first}), 1);
          file.write(ByteBuffer.wrap(new byte[] {(byte) second}), 2);
        });
  }

  private byte[] recent(int length) throws IOException {
    byte[] bytes = new byte[length];
    return Arrays.copyOf(bytes, file.readRecent(ByteBuffer.wrap(bytes), 1));
  }

  @Test
  void aColdReadIsLoadedElsewhereAndThenSucceeds() throws Exception {
    onLoop(
        true,
        () -> {
          var loaded = new Semaphore(0);
          monitor.requireCachedReads(true);
          assertThatThrownBy(() -> file.read(ByteBuffer.allocate(1), 0))
              .isInstanceOfSatisfying(
                  DiskMonitor.NotCachedException.class, cold -> cold.load(loaded::release));
          loaded.acquireUninterruptibly();
          assertThat(file.read(ByteBuffer.allocate(1), 0)).isOne();
        });
  }

  @Test
  void aWorkerReleasesItsGuardAndFinishesItsStepLater() throws Exception {
    hangingCall = "rename";
    var step =
        new FutureTask<>(() -> {
          synchronized (guard) {
            disk.rename(file.path(), home.resolve("renamed"));
            return disk.list(home);
          }
        });
    watchdog.helpers().execute(step);
    stalled.await();
    synchronized (guard) {
      assertThat(events).containsExactly("suspend");
    }
    repaired.countDown();
    assertThat(step.get()).containsExactly("renamed");
    assertThat(events).containsExactly("suspend", "resume");
  }

  @Test
  void theHolderOfAFolderLockStopsNeitherAGuardNorALoop() throws Exception {
    var lock = new ReentrantLock();
    lock.lock();
    var step =
        new FutureTask<>(() -> {
          synchronized (guard) {
            monitor.lock(lock, file.path());
            return lock.isHeldByCurrentThread();
          }
        });
    watchdog.helpers().execute(step);
    onLoop(
        true,
        () ->
            assertThatThrownBy(() -> monitor.lock(lock, file.path()))
                .isInstanceOf(DiskStalledException.class));
    stalled.await();
    synchronized (guard) {
      assertThat(events).containsExactly("suspend");
    }
    assertThat(monitor.isBlocked()).isFalse();

    lock.unlock();

    assertThat(step.get()).isTrue();
  }

  private void onLoop(boolean virtual, DiskAction.Command work) throws Exception {
    var task = new FutureTask<>(work::run);
    watchdog.startLoop("loop", virtual, TimeSlice::prompt, task);
    task.get();
  }

  /// Holds [#hangingCall] until the repair, and reports nothing as cached.
  private <T> T held(Class<T> type, T real) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              if (arguments != null && arguments[0] instanceof ByteBuffer bytes) {
                largestTransfer.accumulateAndGet(bytes.remaining(), Math::max);
              }
              if (method.getName().equals(hangingCall)) {
                while (needsCpu && repaired.getCount() > 0) {
                  Thread.yield();
                }
                repaired.await();
              }
              Object result =
                  method.getName().equals("isResident")
                      ? Boolean.FALSE
                      : method.invoke(real, arguments);
              return result instanceof DiskFile opened ? held(DiskFile.class, opened) : result;
            }));
  }

  @Override
  public DiskMonitor.@Nullable Guard heldGuard(String folder) {
    return Thread.holdsLock(guard) ? this : null;
  }

  @Override
  public Object monitor() {
    return guard;
  }

  @Override
  public boolean admitsReaders() {
    return false;
  }

  @Override
  public void onSuspend() {
    events.add("suspend");
  }

  @Override
  public void onStall() {
    stalled.countDown();
  }

  @Override
  public void onResume() {
    events.add("resume");
  }
}
