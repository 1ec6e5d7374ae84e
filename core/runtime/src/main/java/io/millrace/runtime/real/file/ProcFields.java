package io.millrace.runtime.real.file;

import java.util.OptionalLong;

/// Parses the files in `/proc` that have a name and a number on each line.
public final class ProcFields {
  private ProcFields() {}

  /// The number that follows `name` at the start of a line, in the file's unit.
  public static OptionalLong number(String text, String name) {
    return text.lines()
        .filter(line -> line.startsWith(name))
        .mapToLong(line -> Long.parseLong(line.substring(name.length()).replace("kB", "").strip()))
        .findFirst();
  }
}
