package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.millrace.directories.scrub.ScrubSettings;
import io.millrace.log.journal.JournalSettings;
import java.lang.management.ManagementFactory;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Recovery and the scrub read whole segments without garbage of that size. The virtual world runs
/// on the test's thread.
class ScanAllocationTest {

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final int LOGS = 8;
  private static final int BATCHES = 20;
  private static final int RECORDS = 500;

  private final HostedWorld on = new HostedWorld();
  private long storedBytes;

  @BeforeEach
  void write() {
    on.scrub = new ScrubSettings(100_000, 8 << 20);
    // The virtual disk would allocate a new ring at each start.
    on.journal = new JournalSettings(0);
    on.start();
    for (int i = 0; i < LOGS; i++) {
      TopicPartition partition = new TopicPartition("t", i);
      on.create(partition, HostedWorld.DATA);
      for (int batch = 0; batch < BATCHES; batch++) {
        on.append(partition, RECORDS);
      }
      storedBytes += on.log(partition).size();
    }
    on.runFor(61);
  }

  /// The first time loads classes.
  private static long allocatedTheSecondTime(Runnable step) {
    step.run();
    long before = THREADS.getCurrentThreadAllocatedBytes();
    step.run();
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }

  @Test
  void aScrubAllocatesNothingForWhatItReads() {
    long allocated = allocatedTheSecondTime(() -> on.runFor(100));

    assertThat(on.directories().scrubber().figures().batches()).isEqualTo(2L * LOGS * BATCHES);
    assertThat(allocated).isLessThan(storedBytes / 4);
  }

  @Test
  void aStartAfterAKillAllocatesNothingForWhatItReads() {
    long allocated =
        allocatedTheSecondTime(() -> {
          on.kill();
          on.start();
        });

    on.verify(new TopicPartition("t", 0), (long) BATCHES * RECORDS);
    assertThat(allocated).isLessThan(storedBytes / 8);
  }
}
