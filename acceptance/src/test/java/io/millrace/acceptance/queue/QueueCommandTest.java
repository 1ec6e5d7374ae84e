package io.millrace.acceptance.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `consume --share-group` accepts only jobs that were processed.
@OnlyMillrace
class QueueCommandTest {
  @RegisterExtension static final Broker broker = JobQueue.broker();

  private final JobQueue queue =
      JobQueue.create(broker.clients(), "share.record.lock.duration.ms=3000");

  @Test
  void execAcceptsOnlyOnSuccess() {
    queue.send("$(exit 9)", "flaky");
    assertThat(consume("--exec no-such-command").exitCode()).isEqualTo(2);
    var run =
        consume("-n 3 --exec 'job=$(cat)#$JOB_DELIVERY; echo \"$job\"; [ \"$job\" != flaky#1 ]'");
    assertThat(run.expectSuccess().lines()).containsExactly("$(exit 9)#2", "flaky#1", "flaky#2");
    queue.awaitLag(0);
  }

  @Test
  void aJobThatOutlastsItsLockIsDeliveredOnce() {
    queue.send("slow", "next");
    var run = consume("-n 1 --exec 'sleep 5'");
    assertThat(run.expectSuccess().err()).doesNotContain("delivered again");
    assertThat(queue.accept(1)).containsExactly("next#1");
  }

  @Test
  void aReaderThatHangsAndEndsLeavesTheUnreadJobs() {
    queue.send("read", "unread", "later");
    consume("| { read job; sleep 5; }");
    assertThat(queue.accept(2)).containsExactly("unread#2", "later#1");
  }

  private Program.Ended consume(String rest) {
    return Program.of(
            Path.of("/bin/sh"),
            "-c",
            "\"$0\" consume \"$1\" --share-group \"$2\" -b \"$3\" " + rest,
            Millrace.launcher().toString(),
            queue.topic(),
            queue.group(),
            broker.bootstrap())
        .run();
  }
}
