package io.millrace.acceptance.work;

import static java.lang.management.ManagementFactory.getPlatformMXBean;

import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.millrace.acceptance.harness.NodeProcess;
import java.io.IOException;
import java.lang.management.ThreadInfo;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import jdk.jfr.consumer.RecordingFile;
import jdk.management.jfr.FlightRecorderMXBean;

/// Reads the counters of a node's connection loops, from `count-calls.c`, `/proc`, JMX and JFR.
final class MeteredNode implements AutoCloseable {
  enum Count {
    /// System calls on sockets and files.
    CALLS,
    /// Bytes that those calls copy.
    COPIED_BYTES,
    POLLS,
    WAKE_UPS,
    HEAP_BYTES
  }

  private static final String LOOP = "loop-1-";
  static final String COUNTERS = "call-counts";
  private static final int SAMPLES = 24;
  private static final int RUNS_PER_SAMPLE = 8;

  private final NodeProcess node;
  private final JMXConnector jmx;
  private final ThreadMXBean threads;
  private final long[] loopIds;
  private final List<Path> loopTasks;

  @SuppressWarnings("BanJNDI") // The address is that of the test's own node.
  MeteredNode(NodeProcess node) throws IOException, AttachNotSupportedException {
    this.node = node;
    String pid = Long.toString(node.running().handle().pid());
    VirtualMachine jvm = VirtualMachine.attach(pid);
    jmx = JMXConnectorFactory.connect(new JMXServiceURL(jvm.startLocalManagementAgent()));
    jvm.detach();
    threads = getPlatformMXBean(jmx.getMBeanServerConnection(), ThreadMXBean.class);
    loopIds =
        Stream.of(threads.dumpAllThreads(false, false, 0))
            .filter(thread -> thread.getThreadName().startsWith(LOOP))
            .mapToLong(ThreadInfo::getThreadId)
            .toArray();
    try (Stream<Path> tasks = Files.list(Path.of("/proc", pid, "task"))) {
      loopTasks = tasks.filter(MeteredNode::isLoop).toList();
    }
  }

  private static boolean isLoop(Path task) {
    try {
      return Files.readString(task.resolve("comm")).startsWith(LOOP);
    } catch (IOException _) {
      return false; // The thread has ended.
    }
  }

  int loops() {
    return loopIds.length;
  }

  /// The counts of one run, as the lower quartile of the samples. That excludes the warm-up, and
  /// the timers that fire more often per run on a loaded machine.
  Map<Count, Double> measure(Runnable work) throws IOException {
    List<long[]> samples = new ArrayList<>();
    for (int i = 0; i < SAMPLES; i++) {
      long[] before = read();
      for (int run = 0; run < RUNS_PER_SAMPLE; run++) {
        work.run();
      }
      long[] after = read();
      Arrays.setAll(after, count -> after[count] - before[count]);
      samples.add(after);
    }
    Map<Count, Double> counts = new EnumMap<>(Count.class);
    for (Count count : Count.values()) {
      long[] sorted = samples.stream().mapToLong(it -> it[count.ordinal()]).sorted().toArray();
      counts.put(count, (double) sorted[SAMPLES / 4] / RUNS_PER_SAMPLE);
    }
    return counts;
  }

  /// In the order of [Count].
  private long[] read() throws IOException {
    long heapBytes = LongStream.of(threads.getThreadAllocatedBytes(loopIds)).sum();
    LongBuffer counters =
        ByteBuffer.wrap(Files.readAllBytes(node.directory().resolve(COUNTERS)))
            .order(ByteOrder.nativeOrder())
            .asLongBuffer();
    long calls = counters.get();
    long bytes = counters.get();
    long polls = counters.get();
    long wakeUps = counters.get();
    for (Path task : loopTasks) {
      for (String line : Files.readAllLines(task.resolve("io"))) {
        String[] field = line.split(": ");
        switch (field[0]) {
          case "syscr", "syscw" -> calls += Long.parseLong(field[1]);
          case "rchar", "wchar" -> bytes += Long.parseLong(field[1]);
          default -> {}
        }
      }
    }
    // The kernel counts a wake-up as a write.
    return new long[] {calls - wakeUps, bytes - Long.BYTES * wakeUps, polls, wakeUps, heapBytes};
  }

  /// The class of each monitor that a loop has blocked on during the work.
  List<String> contendedMonitors(Runnable work) throws IOException {
    var recorder = getPlatformMXBean(jmx.getMBeanServerConnection(), FlightRecorderMXBean.class);
    long recording = recorder.newRecording();
    recorder.setRecordingSettings(
        recording,
        Map.of("jdk.JavaMonitorEnter#enabled", "true", "jdk.JavaMonitorEnter#threshold", "0 ns"));
    recorder.startRecording(recording);
    work.run();
    recorder.stopRecording(recording);
    Path file = node.directory().resolve("monitors.jfr");
    recorder.copyTo(recording, file.toString());
    recorder.closeRecording(recording);
    return RecordingFile.readAllEvents(file).stream()
        .filter(event -> event.hasField("monitorClass") && event.getThread() != null)
        .filter(event -> String.valueOf(event.getThread().getJavaName()).startsWith(LOOP))
        .map(event -> event.getClass("monitorClass").getName())
        .toList();
  }

  @Override
  public void close() throws IOException {
    jmx.close();
  }
}
