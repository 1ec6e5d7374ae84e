package io.millrace.cli.records;

import io.millrace.cli.command.OutputType;
import io.millrace.runtime.real.kernel.LibC;
import io.millrace.toolkit.Console;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/// The standard output of `consume`, which tells how much of it has reached the reader.
///
/// A write to a pipe succeeds even if the reader, such as `head`, then exits without using the
/// bytes. On Linux, the state of the pipe reveals that.
final class ConsumeOutput extends BufferedOutputStream {

  private static final int BUFFER_BYTES = 1 << 16;
  private static final int STDOUT = 1;

  private final Console console;

  /// Only for `available`, which works on either end of a pipe. Null for other outputs.
  private final @Nullable FileInputStream pipe;

  private long writtenBytes;

  /// @param watchesPipe false where nothing depends on what the reader has received
  ConsumeOutput(Console console, boolean watchesPipe) {
    super(console.out(), BUFFER_BYTES);
    this.console = console;
    boolean watched =
        watchesPipe
            && console.in() == System.in
            && LibC.supported()
            && OutputType.ofStdout() == OutputType.PIPE;
    this.pipe = watched ? new FileInputStream(FileDescriptor.out) : null;
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
    super.write(bytes, offset, length);
    writtenBytes += length;
  }

  @Override
  public synchronized void write(int value) throws IOException {
    super.write(value);
    writtenBytes++;
  }

  boolean isPipe() {
    return pipe != null;
  }

  long writtenBytes() {
    return writtenBytes;
  }

  /// How many bytes the reader has taken. Valid after a flush.
  long readBytes() {
    try {
      return writtenBytes - (pipe == null ? 0 : pipe.available());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Whether a write has failed, or the reader closes the pipe within `waitMs`.
  boolean isBroken(int waitMs) {
    return console.out().checkError() || (isPipe() && LibC.awaitBrokenPipe(STDOUT, waitMs));
  }
}
