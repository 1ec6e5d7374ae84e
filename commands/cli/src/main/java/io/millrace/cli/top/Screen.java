package io.millrace.cli.top;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The whole terminal, with keys that arrive as they are pressed. What was there before is back
/// when this is closed, after Ctrl-C and SIGTERM too.
///
/// `stty` sets the terminal, as it does for other programs on the JVM; all else are the sequences
/// that every terminal since the VT100 obeys, and the second screen of xterm.
final class Screen implements AutoCloseable {
  private static final File TERMINAL = new File("/dev/tty");
  private static final String ENTER = "\033[?1049h\033[?25l\033[?7l";
  private static final String LEAVE = "\033[?7h\033[?25h\033[?1049l";
  private static final int USUAL_WIDTH = 80;
  private static final int USUAL_HEIGHT = 24;
  private static final int MOST = 1_000;

  private final PrintStream out;
  private final InputStream keys;
  private final String settings;
  private boolean closed;

  /// How much fits.
  record Size(int width, int height) {}

  private Screen(PrintStream out, InputStream keys, String settings) {
    this.out = out;
    this.keys = keys;
    this.settings = settings;
  }

  /// Takes the terminal.
  ///
  /// @return null where there is none that can be drawn on
  static @Nullable Screen open(PrintStream out) {
    String kind = System.getenv("TERM");
    if (kind == null || kind.isEmpty() || kind.equals("dumb")) {
      return null;
    }
    try {
      String settings = stty("-g");
      var screen = new Screen(out, new FileInputStream(TERMINAL), settings);
      Runtime.getRuntime().addShutdownHook(new Thread(screen::close, "terminal"));
      // Ctrl-C goes on to end the process; Ctrl-Z would leave the terminal as it is here.
      stty("-icanon", "-echo", "min", "1", "time", "0", "susp", "undef");
      screen.write(ENTER);
      return screen;
    } catch (IOException _) {
      return null;
    }
  }

  private static String stty(String... words) throws IOException {
    List<String> command = new ArrayList<>(List.of("stty"));
    command.addAll(List.of(words));
    Process process =
        new ProcessBuilder(command)
            .redirectInput(Redirect.from(TERMINAL))
            .redirectError(Redirect.DISCARD)
            .start();
    try (InputStream answer = process.getInputStream()) {
      String text = new String(answer.readAllBytes(), StandardCharsets.US_ASCII).strip();
      if (process.waitFor() != 0) {
        throw new IOException("stty " + String.join(" ", words) + " failed");
      }
      return text;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  /// As it is now; the usual one where the terminal does not know.
  Size size() {
    try {
      String[] words = stty("size").split(" ", 2);
      int height = Integer.parseInt(words[0]);
      int width = Integer.parseInt(words[1]);
      return height <= 0 || width <= 0
          ? new Size(USUAL_WIDTH, USUAL_HEIGHT)
          : new Size(Math.min(width, MOST), Math.min(height, MOST));
    } catch (IOException | NumberFormatException | IndexOutOfBoundsException _) {
      return new Size(USUAL_WIDTH, USUAL_HEIGHT);
    }
  }

  /// Shows these lines in place of the last ones.
  void draw(List<String> lines) {
    write("\033[H" + String.join("\033[K\r\n", lines) + "\033[K\033[J");
  }

  private synchronized void write(String text) {
    if (!closed) {
      out.print(text);
      out.flush();
    }
  }

  /// Waits for keys.
  ///
  /// @return empty when the terminal is gone
  String read() {
    byte[] typed = new byte[256];
    try {
      int length = keys.read(typed);
      return length <= 0 ? "" : new String(typed, 0, length, StandardCharsets.UTF_8);
    } catch (IOException _) {
      return "";
    }
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    write(LEAVE);
    closed = true;
    try {
      stty(settings);
    } catch (IOException _) {
      // The terminal is gone.
    }
  }
}
