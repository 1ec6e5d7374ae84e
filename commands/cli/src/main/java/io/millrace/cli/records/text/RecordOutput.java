package io.millrace.cli.records.text;

import io.millrace.toolkit.Console;
import io.millrace.toolkit.TerminalText;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Where printed records go: a file or program gets users' bytes as they are, a terminal gets them
/// without what it would obey.
public final class RecordOutput {
  private final OutputStream out;
  private final boolean terminal;
  private final byte[] nullText;

  /// @param out buffered
  /// @param terminal whether it ends in a terminal
  /// @param nullText stands for a key, value or header that is null
  public RecordOutput(OutputStream out, boolean terminal, String nullText) {
    this.out = out;
    this.terminal = terminal;
    this.nullText = nullText.getBytes(StandardCharsets.UTF_8);
  }

  /// The output of a command.
  public static RecordOutput of(Console console, OutputStream buffered, String nullText) {
    return new RecordOutput(buffered, console.shown(), nullText);
  }

  /// Text that the command or its options made.
  void own(String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.UTF_8));
  }

  /// Bytes of a record.
  void users(byte @Nullable [] bytes) throws IOException {
    if (bytes == null) {
      out.write(nullText);
    } else if (terminal) {
      out.write(TerminalText.visible(bytes).getBytes(StandardCharsets.UTF_8));
    } else {
      out.write(bytes);
    }
  }

  /// A line of JSON.
  void json(String line) throws IOException {
    own(terminal ? TerminalText.visibleJson(line) : line);
  }
}
