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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Which threads give way, as the kernel tells it.
class TimeSliceTest {

  private static final Path THIS_THREAD = Path.of("/proc/thread-self");
  private static final String YIELDING = "se\\.slice\\s+:\\s+5000000\\n";

  /// Empty on other systems.
  private static String scheduling() {
    try {
      return Files.readString(THIS_THREAD.resolve("sched"));
    } catch (IOException _) {
      return "";
    }
  }

  @BeforeEach
  void theKernelTakesSlices() {
    assumeThat(scheduling()).contains("se.slice");
    String[] version = System.getProperty("os.version").split("\\D", -1);
    assumeThat(100 * Integer.parseInt(version[0]) + Integer.parseInt(version[1]))
        .isGreaterThanOrEqualTo(612);
  }

  @Test
  void aThreadThatTheConsolesListenerStartsGivesWay() throws Exception {
    FutureTask<String> look = new FutureTask<>(TimeSliceTest::scheduling);
    InetAddress host = InetAddress.getLoopbackAddress();

    try (OwnListener listener =
            OwnListener.open(
                "console", host.getHostAddress(), 0, null, _ -> Thread.ofPlatform().start(look));
        Socket _ = new Socket(host, listener.port())) {
      assertThat(look.get(1, TimeUnit.MINUTES)).containsPattern(YIELDING);
    }
  }
}
