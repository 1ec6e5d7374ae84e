package io.millrace.network.request.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.Connection;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.Test;

class AnswerTest {
  private static final class Scripted extends Answer {
    final ArrayDeque<Progress> results;

    Scripted(Progress... script) {
      results = new ArrayDeque<>(List.of(script));
    }

    @Override
    protected Progress tryComplete() {
      return results.remove();
    }

    @Override
    protected boolean encode(Connection out, int throttleMs) {
      throw new AssertionError("not in a queue");
    }

    @Override
    protected void discard() {}
  }

  @Test
  void aWaitingResponseRunsOncePerWake() {
    var answer = new Scripted(Progress.YIELD, Progress.WAIT, Progress.DONE);
    assertThat(answer.advance()).isEqualTo(Progress.WAIT);

    answer.wake();
    assertThat(answer.advance()).isEqualTo(Progress.YIELD);
    assertThat(answer.advance()).isEqualTo(Progress.WAIT);
    assertThat(answer.advance()).isEqualTo(Progress.WAIT);

    assertThat(answer.results).containsExactly(Progress.DONE);
  }

  @Test
  void aWakeDuringAYieldEndsTheNextWait() {
    var answer = new Scripted(Progress.YIELD, Progress.YIELD, Progress.WAIT, Progress.DONE);
    answer.wake();
    assertThat(answer.advance()).isEqualTo(Progress.YIELD);

    answer.wake();

    assertThat(answer.advance()).isEqualTo(Progress.YIELD);
    assertThat(answer.advance()).isEqualTo(Progress.DONE);
  }
}
