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
      JobQueue.create(broker.clients(), "share.record.lock.duration.ms=8000");

  @Test
  void execAcceptsOnlyOnSuccess() {
    queue.send("$(exit 9)");
    assertThat(consume("--exec no-such-command").exitCode()).isEqualTo(2);
    var run = consume("-n 2 --exec 'echo \"$(cat)#$JOB_DELIVERY\"; [ $JOB_DELIVERY = 3 ]'");
    assertThat(run.expectSuccess().lines()).containsExactly("$(exit 9)#2", "$(exit 9)#3");
    queue.awaitLag(0);
  }

  @Test
  void aJobThatOutlastsItsLockIsDeliveredOnce() {
    queue.send("slow", "next");
    var run = consume("-n 2 --exec 'echo $JOB_DELIVERY; [ $JOB_OFFSET = 1 ] || sleep 10'");
    assertThat(run.lines()).containsExactly("1", "1");
    assertThat(run.expectSuccess().err()).doesNotContain("delivered again");
    queue.awaitLag(0);
  }

  @Test
  void aReaderThatHangsAndEndsLeavesTheUnreadJob() {
    queue.send("read", "unread");
    consume("| { read job; sleep 6; }");
    assertThat(queue.accept(1)).singleElement().asString().startsWith("unread#");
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
