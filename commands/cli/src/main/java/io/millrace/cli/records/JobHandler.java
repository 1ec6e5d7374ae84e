package io.millrace.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.cli.records.text.RecordPrinter;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.process.Children;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/// The destination of the records of `consume --share-group`.
interface JobHandler {
  /// Returns the records that are finished. Blocks until that is known, or until interrupted.
  List<ConsumerRecord<byte[], byte[]>> handle(List<ConsumerRecord<byte[], byte[]>> records)
      throws IOException, InterruptedException;

  /// A record is finished once it is written, and taken by the reader of a pipe.
  record Print(Console console, ConsumeOutput out, RecordPrinter printer) implements JobHandler {
    private static final int MAX_WAIT_MS = 100;

    @Override
    public List<ConsumerRecord<byte[], byte[]>> handle(List<ConsumerRecord<byte[], byte[]>> records)
        throws IOException {
      for (ConsumerRecord<byte[], byte[]> record : records) {
        printer.print(record);
      }
      out.flush();
      int waitMs = 1;
      while (hasUnread() && !Thread.interrupted() && !out.isBroken(waitMs)) {
        waitMs = Math.min(waitMs + 1, MAX_WAIT_MS);
      }
      return hasUnread() || console.out().checkError() ? List.of() : records;
    }

    private boolean hasUnread() {
      return out.readBytes() < out.writtenBytes();
    }
  }

  /// Runs a shell command for each record in turn, which is finished if the exit status is 0.
  ///
  /// @param printer formats the record for the command's standard input
  record Exec(Console console, String command, Function<OutputStream, RecordPrinter> printer)
      implements JobHandler {
    private static final int NOT_EXECUTABLE = 126;
    private static final int NOT_FOUND = 127;

    /// A larger environment could exceed the limit of the operating system.
    private static final int MAX_KEY_BYTES = 32 << 10;

    @Override
    public List<ConsumerRecord<byte[], byte[]>> handle(List<ConsumerRecord<byte[], byte[]>> records)
        throws IOException, InterruptedException {
      List<ConsumerRecord<byte[], byte[]>> finished = new ArrayList<>();
      for (ConsumerRecord<byte[], byte[]> record : records) {
        if (succeeds(record)) {
          finished.add(record);
        }
      }
      return finished;
    }

    private boolean succeeds(ConsumerRecord<byte[], byte[]> record)
        throws IOException, InterruptedException {
      int status = run(record);
      if (status == NOT_EXECUTABLE || status == NOT_FOUND) {
        // Continuing would use up the deliveries of every record.
        throw CommandFailure.usage(
            "the shell cannot run the --exec command (exit status " + status + ")",
            "correct the command; the record was released");
      }
      if (status != 0) {
        console.note(
            "released %s-%s offset %s: exit status %s"
                .formatted(record.topic(), record.partition(), record.offset(), status));
      }
      return status == 0;
    }

    private int run(ConsumerRecord<byte[], byte[]> record)
        throws IOException, InterruptedException {
      var input = new ByteArrayOutputStream();
      printer.apply(input).print(record);
      var builder =
          new ProcessBuilder("/bin/sh", "-c", command)
              .inheritIO()
              .redirectInput(ProcessBuilder.Redirect.PIPE);
      Map<String, String> variables = builder.environment();
      // The launcher has replaced the user's locale only for this JVM.
      if (System.getProperty("millrace.lc.all") instanceof String original) {
        variables.compute("LC_ALL", (_, _) -> original.isEmpty() ? null : original);
      }
      variables.put("JOB_TOPIC", record.topic());
      variables.put("JOB_PARTITION", Integer.toString(record.partition()));
      variables.put("JOB_OFFSET", Long.toString(record.offset()));
      record.deliveryCount().ifPresent(count -> variables.put("JOB_DELIVERY", count.toString()));
      putKey(variables, record.key());
      Process process = Children.start(builder);
      Thread.ofPlatform().daemon().start(() -> write(input, process));
      try {
        return process.waitFor();
      } catch (InterruptedException e) {
        Children.end(process);
        throw e;
      }
    }

    /// A variable can hold neither NUL nor, through Java, invalid UTF-8.
    private static void putKey(Map<String, String> variables, byte @Nullable [] key) {
      variables.remove("JOB_KEY");
      variables.remove("JOB_KEY_BASE64");
      if (key != null && key.length <= MAX_KEY_BYTES) {
        variables.put("JOB_KEY_BASE64", Base64.getEncoder().encodeToString(key));
        String text = new String(key, UTF_8);
        if (text.indexOf(0) < 0 && Arrays.equals(text.getBytes(UTF_8), key)) {
          variables.put("JOB_KEY", text);
        }
      }
    }

    private static void write(ByteArrayOutputStream input, Process process) {
      try (OutputStream stdin = process.getOutputStream()) {
        input.writeTo(stdin);
      } catch (IOException _) {
        // The command need not read its input: only its exit status counts.
      }
    }
  }
}
