package io.millrace.cli.logging;

import io.millrace.runtime.real.file.NioDisk;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// A file that begins anew when it is full: `node.log`, and before it `node.log.1`, `node.log.2`
/// and so on. It is looked at on each [#flush], so that lines stay whole.
///
/// A monitor; any thread.
public final class RotatingFile extends OutputStream {
  private final Path path;
  private final long mostBytes;
  private final int files;
  private OutputStream open;
  private long size;

  /// Goes on with the file where it is there already.
  ///
  /// @param mostBytes after which a new file is begun
  /// @param files how many are kept, the current one included
  /// @throws IOException where it cannot be written
  public RotatingFile(Path path, long mostBytes, int files) throws IOException {
    this.path = path.toAbsolutePath();
    this.mostBytes = mostBytes;
    this.files = files;
    Path directory = this.path.getParent();
    if (directory != null) {
      Files.createDirectories(directory);
    }
    open = new FileOutputStream(this.path.toFile(), true);
    size = Files.size(this.path);
  }

  @Override
  public synchronized void write(int b) throws IOException {
    open.write(b);
    size++;
  }

  @Override
  public synchronized void write(byte[] bytes, int at, int length) throws IOException {
    open.write(bytes, at, length);
    size += length;
  }

  @Override
  public synchronized void flush() throws IOException {
    if (size >= mostBytes) {
      rotate();
    }
  }

  /// Where the old files cannot be renamed, the present one goes on: a log that is too long is
  /// better than none.
  private void rotate() throws IOException {
    size = 0;
    if (files == 1) {
      open.close();
      open = new FileOutputStream(path.toFile(), false);
      return;
    }
    try {
      new NioDisk().rotate(path, files);
    } catch (IOException _) {
      return;
    }
    OutputStream full = open;
    open = new FileOutputStream(path.toFile(), true);
    full.close();
  }

  @Override
  public synchronized void close() throws IOException {
    open.close();
  }
}
