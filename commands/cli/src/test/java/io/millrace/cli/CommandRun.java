package io.millrace.cli;

import io.millrace.toolkit.Console;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/// What a command line printed and how it ended.
///
/// @param status the exit status
/// @param out standard output
/// @param err standard error
public record CommandRun(int status, String out, String err) {

  /// Runs a command line in this process, without input.
  public static CommandRun of(String... args) {
    return withInput("", args);
  }

  public static CommandRun withInput(String input, String... args) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    int status =
        Main.run(
            Console.to(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), out, err),
            args);
    return new CommandRun(
        status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  public static Console silentConsole() {
    OutputStream nowhere = OutputStream.nullOutputStream();
    return Console.to(InputStream.nullInputStream(), nowhere, nowhere);
  }
}
