package io.millrace.directories;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.concurrency.Explores;
import io.millrace.concurrency.Threads;
import io.millrace.log.budget.BudgetSettings;
import io.millrace.log.budget.LogUsage;
import io.millrace.log.budget.ProducerBudget;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.segment.ScanMemory;
import io.millrace.runtime.PeriodicTask;
import io.millrace.runtime.budget.Budget;
import io.millrace.runtime.budget.Budgets;
import io.millrace.runtime.budget.Charge;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// The state that loops and workers of a log directory share.
public final class DirectoryScenarios {
  private DirectoryScenarios() {}

  @Explores(ActiveLogs.class)
  public static void aSubscriberSeesALogThatBecomesIdle() {
    var active = new ActiveLogs();
    Supplier<List<LogEntry>> changes = active.subscribe();
    var log = new LogEntry(null, null);
    active.add(log);
    new Threads()
        .run(() -> active.remove(log), () -> assertThat(changes.get()).containsExactly(log));
  }

  @Explores(LogTable.class)
  public static void aReplacedLogIsListedOnce() {
    var directory = new LogDirectory(Path.of("/"), new Uuid(1, 2));
    var hosted = new HostedLog(new TopicPartition("orders", 0), new Uuid(3, 4), directory, null);
    var table = new LogTable(List.of(directory));
    Runnable put = () -> table.put(new LogEntry(hosted, null));
    new Threads().run(put, put);
    assertThat(table.in(directory)).containsExactly(table.get(hosted.partition()));
  }

  @Explores(PeriodicTask.class)
  public static void aTaskNeverRunsTwiceAtATime() {
    Threads threads = new Threads();
    var running = new AtomicInteger();
    var runs = new AtomicInteger();
    var task =
        new PeriodicTask(
            threads,
            threads,
            () -> 1,
            done -> {
              assertThat(running.incrementAndGet()).isOne();
              Threads.maySwitch();
              runs.incrementAndGet();
              running.decrementAndGet();
              done.run();
            });
    task.start(threads.newLoop(), 1);
    threads.run(task::runSoon, task::runSoon);
    assertThat(runs).hasValue(2);
  }

  @Explores({Budget.class, Charge.class})
  public static void aDeletedLogReturnsItsProducerBudget() {
    ProducerBudget budget = BudgetSettings.DEFAULTS.producerBudget(new Budgets(1 << 20), 1 << 20);
    var usage = new LogUsage();
    usage.join(null, budget, "orders", () -> {});
    new Threads().run(() -> usage.setProducers(3, 300), usage::leave);
    assertThat(budget.usedBytes()).isZero();
  }

  @Explores(ScanMemory.class)
  public static void aScanBufferHasOneUser() {
    var memory = new ScanMemory(8);
    ScanMemory.Loan returned = memory.lend();
    returned.close();
    List<ByteBuffer> lent = new CopyOnWriteArrayList<>();
    Runnable scan = () -> lent.add(memory.lend().buffer());
    new Threads().run(scan, scan);
    assertThat(lent).filteredOn(buffer -> buffer == returned.buffer()).hasSize(1);
  }
}
