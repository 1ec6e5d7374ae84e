package io.millrace.runtime.real;

import io.millrace.runtime.real.file.ProcFields;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// What Linux says that this process uses; -1 where it does not say.
///
/// @param residentBytes memory that is not paged out, files in memory among it
/// @param readBytes read from disks so far, not from the page cache
/// @param writtenBytes written to disks so far
public record ProcessUse(long residentBytes, long readBytes, long writtenBytes) {

  private static final Path STATUS = Path.of("/proc/self/status");
  private static final Path IO = Path.of("/proc/self/io");

  /// As of now.
  public static ProcessUse now() {
    String io = text(IO);
    long residentKb = number(text(STATUS), "VmRSS:");
    return new ProcessUse(
        residentKb < 0 ? -1 : residentKb << 10,
        number(io, "read_bytes:"),
        number(io, "write_bytes:"));
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return "";
    }
  }

  private static long number(String text, String name) {
    return ProcFields.number(text, name).orElse(-1);
  }
}
