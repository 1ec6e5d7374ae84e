package io.millrace.toolkit;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/// Where a command reads and writes: results to standard output, everything else to standard error,
/// always UTF-8 whatever the locale says.
///
/// @param in standard input
/// @param out results, for people or (`--json`) for programs; buffered, see [#flush]
/// @param err notes, progress, errors
/// @param terminal whether `err` is a terminal, so that progress may redraw its line
/// @param typed whether `in` is a terminal, where a person types
/// @param shown whether `out` is a terminal, which would obey control characters
public record Console(
    InputStream in,
    PrintStream out,
    PrintStream err,
    boolean terminal,
    boolean typed,
    boolean shown) {

  /// The process's own streams.
  public static Console system() {
    return new Console(
        System.in,
        utf8(FileDescriptor.out, 1 << 16),
        utf8(FileDescriptor.err, 1 << 10),
        Boolean.getBoolean("millrace.tty"),
        Boolean.getBoolean("millrace.tty.in"),
        Boolean.getBoolean("millrace.tty.out"));
  }

  /// A console whose output goes to the given streams.
  public static Console to(InputStream in, OutputStream out, OutputStream err) {
    return new Console(
        in,
        new PrintStream(out, false, StandardCharsets.UTF_8),
        new PrintStream(err, true, StandardCharsets.UTF_8),
        false,
        false,
        false);
  }

  private static PrintStream utf8(FileDescriptor file, int bufferBytes) {
    var stream =
        new FileOutputStream(file) {
          @Override
          public void write(byte[] bytes, int offset, int length) throws IOException {
            // A pager may block the output for any time.
            try (var _ = Deadline.current().pause()) {
              super.write(bytes, offset, length);
            }
          }
        };
    var buffered = new BufferedOutputStream(stream, bufferBytes);
    return new PrintStream(buffered, file == FileDescriptor.err, StandardCharsets.UTF_8) {
      /// A closed stream would report the next flush as a write error.
      @Override
      public void close() {
        flush();
      }
    };
  }

  /// One line of the result.
  public void line(String text) {
    out.println(shown ? TerminalText.visible(text) : text);
  }

  /// One line of JSON, in the order of the value's own maps and lists.
  public void json(Object value) {
    String json = Json.write(value);
    out.println(shown ? TerminalText.visibleJson(json) : json);
  }

  /// A line for the person who watches, after the results so far.
  public void note(String text) {
    out.flush();
    err.println(text);
  }

  /// What went wrong, and what to do about it.
  public void failure(CommandFailure failure) {
    note("millrace: " + TerminalText.visible(failure.message()));
    if (!failure.remedy().isEmpty()) {
      note("  " + TerminalText.visible(failure.remedy()));
    }
  }

  /// Sends what was written.
  public void flush() {
    out.flush();
    err.flush();
  }
}
