package io.millrace.cli.records;

import io.millrace.toolkit.input.TextInput;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A file: all of it can be looked at first, however long it is.
final class FileInput implements Input {
  private static final Path STANDARD_INPUT = Path.of("/dev/stdin");

  private final SeekableByteChannel file;
  private final long start;

  private FileInput(SeekableByteChannel file) throws IOException {
    this.file = file;
    this.start = file.position();
  }

  /// The file that the user named.
  static Input of(Path path) throws IOException {
    InputStream opened = TextInput.open(path);
    if (!Files.isRegularFile(path)) {
      return new StreamInput(opened); // a pipe, such as bash's <(…)
    }
    opened.close();
    return new FileInput(Files.newByteChannel(path));
  }

  /// This process's standard input, if the shell gave it a file (`< FILE`).
  static @Nullable Input ofStandardInput() throws IOException {
    if (!Files.isRegularFile(STANDARD_INPUT)) {
      return null;
    }
    @SuppressWarnings("resource") // standard input is closed by the process's end
    FileChannel channel = new FileInputStream(FileDescriptor.in).getChannel();
    return new FileInput(channel);
  }

  @Override
  public InputStream preview() throws IOException {
    return all();
  }

  @Override
  public boolean isWhole() {
    return true;
  }

  @Override
  public InputStream all() throws IOException {
    file.position(start);
    return new FilterInputStream(Channels.newInputStream(file)) {
      @Override
      public void close() {
        // The file is read twice.
      }
    };
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
