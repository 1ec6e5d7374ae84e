package io.millrace.security;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The setting `super.users`.
public final class SuperUsers {
  public static final String SETTING = "super.users";

  private SuperUsers() {}

  /// The principals that these settings list, such as `User:CN=admin`.
  public static List<String> in(Map<String, ?> settings) {
    return Arrays.stream(Objects.toString(settings.get(SETTING), "").split(";"))
        .map(String::strip)
        .filter(it -> !it.isEmpty())
        .toList();
  }
}
