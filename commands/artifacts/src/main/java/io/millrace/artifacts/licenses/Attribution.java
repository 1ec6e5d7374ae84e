package io.millrace.artifacts.licenses;

import java.util.List;

/// A copyright notice that a library's own files lack.
///
/// @param component the name of a Maven artifact or an npm package
/// @param license an SPDX identifier
record Attribution(String component, String license, String notice) {

  /// Parses lines of `COMPONENT LICENSE NOTICE`. Skips empty lines and `#` comments.
  static List<Attribution> parse(String text) {
    return text.lines()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(Attribution::parseLine)
        .toList();
  }

  private static Attribution parseLine(String line) {
    String[] fields = line.split(" +", 3);
    if (fields.length < 3) {
      throw new IllegalArgumentException("expected COMPONENT LICENSE NOTICE: " + line);
    }
    return new Attribution(fields[0], fields[1], fields[2]);
  }
}
