package io.millrace.benchmark.proc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.benchmark.proc.ThreadCpu.Entry;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ThreadCpuTest {
  @Test
  void addsUpPoolsOverNodesWithinTheInterval() {
    ThreadCpu before = threads(new Entry(1, "loop-1-1", 100, 0));
    ThreadCpu after =
        threads(
            new Entry(1, "loop-1-1", 300, 0),
            new Entry(2, "loop-1-12", 100, 0),
            new Entry(1, "C1 CompilerThre", 25, 0),
            new Entry(2, "C2 CompilerThre", 25, 0),
            new Entry(1, "GC Thread#0", 100, 0),
            new Entry(1, "raft", 0, 0));

    assertThat(after.since(before).secondsByPool())
        .isEqualTo(Map.of("loop", 3.0, "JIT compiler", 0.5, "GC and VM", 1.0));
  }

  @Test
  void splitsTheLoopsTimeIntoUserModeAndKernel() {
    ThreadCpu before = threads(new Entry(1, "loop-1-1", 100, 50));
    ThreadCpu after = threads(new Entry(1, "loop-1-1", 400, 150), new Entry(1, "raft", 70, 30));

    assertThat(after.since(before).loopSeconds()).isEqualTo(new ThreadCpu.Modes(2, 1));
  }

  @Test
  void unusedLoopsLowerTheMeanOfTheirNode() {
    ThreadCpu cpu =
        threads(
            new Entry(1, "loop-1-1", 30, 0),
            new Entry(1, "loop-1-2", 10, 0),
            new Entry(2, "loop-1-1", 90, 0),
            new Entry(2, "loop-1-2", 90, 0));

    assertThat(cpu.busiestLoopToMean(4)).hasValue(3);
  }

  @Test
  void recognizesKernelWorkersByTheirFlag() {
    assertThat(ThreadCpu.isKernelWorker("9 (jbd2/vda-8) S 2 0 0 0 -1 2129984 0")).isTrue();
    assertThat(ThreadCpu.isKernelWorker("9 (ksoftirqd/0) S 2 0 0 0 -1 2129984 0")).isFalse();
    assertThat(ThreadCpu.isKernelWorker("9 (kworker) S 2 0 0 0 -1 4194304 0")).isFalse();
  }

  private static ThreadCpu threads(Entry... entries) {
    Map<Long, Entry> byId = new HashMap<>();
    for (Entry entry : entries) {
      byId.put((long) byId.size(), entry);
    }
    return new ThreadCpu(byId);
  }
}
