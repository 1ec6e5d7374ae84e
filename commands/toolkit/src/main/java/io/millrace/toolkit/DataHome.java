package io.millrace.toolkit;

import java.nio.file.Path;
import java.util.Map;

/// Millrace's folder in the user's XDG data directory.
public final class DataHome {
  private DataHome() {}

  public static Path resolve(String name) {
    return of(System.getenv()).resolve(name);
  }

  static Path of(Map<String, String> environment) {
    String data = environment.get("XDG_DATA_HOME");
    if (data != null && data.startsWith("/")) {
      return Path.of(data, "millrace");
    }
    String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
    return Path.of(home, ".local", "share", "millrace");
  }
}
