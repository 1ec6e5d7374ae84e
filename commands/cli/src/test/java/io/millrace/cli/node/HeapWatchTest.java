package io.millrace.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A heap that is used up ends the process; allocations that fail do not.
class HeapWatchTest {

  private static final int ENDED_BY_THE_WATCH = 7;

  private boolean full;
  private long collections;
  private final HeapWatch watch = new HeapWatch(() -> full, () -> collections);

  private boolean looks(int times) {
    boolean exhausted = false;
    for (int i = 0; i < times; i++) {
      collections++;
      exhausted |= watch.looksExhausted();
    }
    return exhausted;
  }

  @Test
  void manyCollectionsThatFreeNothingAreTheEnd() {
    full = true;
    assertThat(looks(HeapWatch.LOOKS - 1)).isFalse();
    assertThat(looks(1)).isTrue();
  }

  @Test
  void memoryThatWasFreedInBetweenStartsTheCountAnew() {
    full = true;
    assertThat(looks(HeapWatch.LOOKS - 1)).isFalse();
    full = false;
    assertThat(looks(1)).isFalse();
    full = true;
    assertThat(looks(HeapWatch.LOOKS - 1)).isFalse();
  }

  @Test
  void aFullHeapThatNobodyNeedsMoreOfIsNoReason() {
    full = true;
    for (int i = 0; i < HeapWatch.LOOKS * 3; i++) {
      assertThat(watch.looksExhausted()).isFalse();
    }
  }

  @Test
  void aHeapThatIsTooFullToInspectIsExhausted() {
    var starved =
        new HeapWatch(
            () -> {
              throw new OutOfMemoryError();
            },
            () -> 0);
    for (int i = 1; i < HeapWatch.LOOKS; i++) {
      assertThat(starved.looksExhausted()).isFalse();
    }
    assertThat(starved.looksExhausted()).isTrue();
  }

  @Test
  @Timeout(60)
  void aProcessThatFillsItsHeapIsEnded() throws Exception {
    assertThat(exitStatus("fill")).isEqualTo(ENDED_BY_THE_WATCH);
  }

  @Test
  @Timeout(60)
  void aProcessWhoseLargeAllocationsFailGoesOn() throws Exception {
    assertThat(exitStatus("ask")).isZero();
  }

  private static int exitStatus(String what) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx32m",
                "-cp",
                System.getProperty("java.class.path"),
                Eater.class.getName(),
                what)
            .inheritIO()
            .start();
    try {
      assertThat(process.waitFor(50, TimeUnit.SECONDS)).isTrue();
      return process.exitValue();
    } finally {
      process.destroyForcibly();
    }
  }

  /// A process that wants more memory than it may have.
  static final class Eater {

    private static final long STEP_MS = 20;

    private static final List<byte[]> kept = new ArrayList<>();

    public static void main(String[] arguments) throws InterruptedException {
      HeapWatch watch = HeapWatch.ofThisProcess();
      // Linking needs memory. A node has long linked the code that sleeps and halts.
      Runnable halt = () -> Runtime.getRuntime().halt(ENDED_BY_THE_WATCH);
      Runtime.getRuntime().addShutdownHook(new Thread());
      Thread watching = Thread.ofPlatform().daemon().start(() -> watch.run(STEP_MS, halt));
      do {
        Thread.sleep(1);
      } while (watching.getState() != Thread.State.TIMED_WAITING);
      switch (arguments[0]) {
        case "fill" -> fill();
        case "ask" -> ask();
        default -> throw new IllegalArgumentException(arguments[0]);
      }
    }

    private static void fill() throws InterruptedException {
      while (true) {
        try {
          kept.add(new byte[1_000]);
        } catch (OutOfMemoryError _) {
          Thread.sleep(1);
        }
      }
    }

    /// More than the heap, and more than the JVM has arrays for.
    private static void ask() throws InterruptedException {
      int failed = 0;
      for (int i = 0; i < 5 * HeapWatch.LOOKS; i++) {
        for (int bytes : new int[] {64 << 20, Integer.MAX_VALUE}) {
          try {
            kept.add(new byte[bytes]);
          } catch (OutOfMemoryError _) {
            failed++;
          }
        }
        Thread.sleep(STEP_MS);
      }
      if (failed != 10 * HeapWatch.LOOKS) {
        throw new AssertionError("allocations that cannot succeed have: " + failed);
      }
    }
  }
}
