package io.millrace.cli.user;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.input.TextInput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Where a password comes from: a prompt, a file, or standard input.
final class PasswordInput {
  private static final String STANDARD_INPUT = "-";

  /// Nobody has a longer one. The limit keeps a wrong file out.
  private static final int MOST_BYTES = 4_096;

  private static final String REMEDY = "name a file by --password-file, or - for standard input";

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = {
        "A file with the password on its first line; - for standard input.",
        "By default the command prompts, or reads standard input if that is not a terminal."
      })
  @Nullable String file;

  /// The password.
  ///
  /// @param user whose it is
  /// @throws CommandFailure where there is none; no message holds any of it
  String read(Console console, String user) {
    String password;
    if (file != null && !file.equals(STANDARD_INPUT)) {
      password = ofFile(file);
    } else if (file == null && console.typed()) {
      password = ask(user);
    } else {
      password = first(console.in());
    }
    if (password.isEmpty()) {
      throw CommandFailure.usage("the password is empty", REMEDY);
    }
    return password;
  }

  private static String ask(String user) {
    java.io.Console terminal = System.console();
    if (terminal == null) {
      throw CommandFailure.usage("there is no terminal to ask for the password", REMEDY);
    }
    char[] typed = terminal.readPassword("Password of %s: ", user);
    char[] again = terminal.readPassword("Once more: ");
    if (typed == null || again == null || !Arrays.equals(typed, again)) {
      throw CommandFailure.usage("the two passwords differ", "type the same one twice");
    }
    return new String(typed);
  }

  private static String ofFile(String name) {
    try (InputStream in = Files.newInputStream(Path.of(name))) {
      return first(in);
    } catch (IOException e) {
      throw CommandFailure.usage(
          "cannot read the password from " + name + ": " + TextInput.reason(e), REMEDY);
    }
  }

  /// The first line, without its end.
  static String first(InputStream in) {
    var line = new ByteArrayOutputStream();
    try {
      for (int next = in.read(); next != -1 && next != '\n'; next = in.read()) {
        if (line.size() == MOST_BYTES) {
          throw CommandFailure.usage(
              "the password is longer than " + MOST_BYTES + " bytes", "is this the right file?");
        }
        line.write(next);
      }
      String text =
          StandardCharsets.UTF_8
              .newDecoder()
              .decode(ByteBuffer.wrap(line.toByteArray()))
              .toString();
      return text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
    } catch (CharacterCodingException _) {
      throw CommandFailure.usage("the password is not UTF-8", "is this the right file?");
    } catch (IOException e) {
      throw CommandFailure.usage("cannot read the password: " + TextInput.reason(e), REMEDY);
    }
  }
}
