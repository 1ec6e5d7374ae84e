package io.millrace.cli.node;

import io.millrace.admin.text.Secrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Says which secrets of a node's configuration other users of the machine can read.
final class SecretAdvice {
  private static final String KEY_STORE = "ssl.keystore.location";

  private SecretAdvice() {}

  /// One line for each place.
  ///
  /// @param file the properties were read from; null for none
  /// @param assignments `key=value` words of the command line
  static List<String> on(
      @Nullable Path file, Map<String, String> properties, List<String> assignments) {
    List<String> advice = new ArrayList<>();
    if (file != null && properties.keySet().stream().anyMatch(Secrets::has)) {
      add(advice, file);
    }
    var stores = new TreeSet<String>();
    properties.forEach((key, value) -> {
      if (key.endsWith(KEY_STORE)) {
        stores.add(value);
      }
    });
    stores.forEach(store -> add(advice, Path.of(store)));
    for (String assignment : assignments) {
      String key = assignment.replaceFirst("=.*", "").strip();
      if (Secrets.has(key)) {
        advice.add(
            "Other users can read the arguments of this process, and so the value of "
                + key
                + ": put it into the file of -c");
      }
    }
    return advice;
  }

  private static void add(List<String> advice, Path file) {
    try {
      if (Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
        advice.add("Other users can read " + file + ", which holds secrets: " + remedy(file));
      }
    } catch (IOException | UnsupportedOperationException _) {
      // The start says what it cannot read.
    }
  }

  private static String remedy(Path file) throws IOException {
    Path process = Path.of("/proc/self");
    Path owned = Files.exists(process) ? process : Path.of(System.getProperty("user.home"));
    return remedy(file, id(owned, "uid"), id(owned, "gid"));
  }

  private static int id(Path file, String kind) throws IOException {
    return (Integer) Files.getAttribute(file, "unix:" + kind);
  }

  /// A command that hides the file from others and keeps it readable for this user and group.
  static String remedy(Path file, int uid, int gid) throws IOException {
    return id(file, "uid") == uid
        ? "chmod o-r " + file
        : "chgrp " + gid + " " + file + " && chmod g+r,o-r " + file;
  }
}
