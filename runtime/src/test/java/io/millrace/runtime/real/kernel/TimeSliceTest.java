package io.millrace.runtime.real.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.millrace.runtime.real.OwnListener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Which threads give way, as the kernel tells it.
class TimeSliceTest {

  private static final Path THIS_THREAD = Path.of("/proc/thread-self");
  private static final String YIELDING = "se\\.slice\\s+:\\s+5000000\\n";

  /// Empty for a thread that has ended, and on other systems.
  private static String scheduling(Path thread) {
    try {
      return Files.readString(thread.resolve("sched"));
    } catch (IOException _) {
      return "";
    }
  }

  @BeforeEach
  void theKernelTakesSlices() {
    assumeThat(scheduling(THIS_THREAD)).contains("se.slice");
    String[] version = System.getProperty("os.version").split("\\D", -1);
    assumeThat(100 * Integer.parseInt(version[0]) + Integer.parseInt(version[1]))
        .isGreaterThanOrEqualTo(612);
  }

  @Test
  void theCompilersGiveWayAndTheCallerDoesNot() throws IOException {
    TimeSlice.yieldCompilers();

    try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
      assertThat(threads.map(TimeSliceTest::scheduling).filter(it -> it.startsWith("C1 Compiler")))
          .anySatisfy(compiler -> assertThat(compiler).containsPattern(YIELDING));
    }
    assertThat(scheduling(THIS_THREAD)).doesNotContainPattern(YIELDING);
  }

  @Test
  void aThreadThatTheConsolesListenerStartsGivesWay() throws Exception {
    FutureTask<String> look = new FutureTask<>(() -> scheduling(THIS_THREAD));
    InetAddress host = InetAddress.getLoopbackAddress();

    try (OwnListener listener =
            OwnListener.open(
                "console", host.getHostAddress(), 0, null, _ -> Thread.ofPlatform().start(look));
        Socket _ = new Socket(host, listener.port())) {
      assertThat(look.get(1, TimeUnit.MINUTES)).containsPattern(YIELDING);
    }
  }
}
