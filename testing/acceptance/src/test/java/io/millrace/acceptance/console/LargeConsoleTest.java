package io.millrace.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Exclusive;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.programs.ConsoleAtScale;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Producer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A browser at the console of a node with 10,000 topics and 1,000 groups. [ConsoleAtScale] has the
/// timings.
@OnlyMillrace
@Exclusive
class LargeConsoleTest {
  private static final int PORT = FreePorts.chooseOne();
  private static final Path AUDIT = Suite.scratchDirectory("large-console-audit");

  @RegisterExtension
  static final Broker broker =
      Broker.judged()
          .with("console.listener", "127.0.0.1:" + PORT)
          .with("audit.log.file", AUDIT.resolve("audit.log").toString());

  @BeforeAll
  static void fill() throws Exception {
    try (Producer<String, String> producer = broker.clients().producer("linger.ms", 0)) {
      ConsoleAtScale.fill(broker.clients().admin(), producer);
    }
  }

  @TestFactory
  Stream<DynamicTest> noPageGrowsWithTheCluster() {
    List<Browser.Check> checks = Browser.check("large.js", "http://127.0.0.1:" + PORT);
    assertThat(checks).hasSizeGreaterThan(10);
    return checks.stream().map(Browser.Check::asTest);
  }
}
