package io.millrace.admin.text;

import java.util.regex.Pattern;

/// Classifies hosts by their text, without name resolution.
public final class Hosts {
  private static final String LOOPBACK = "(?i)(localhost|127(\\.\\d+){3}|\\[?(::|(0:){7})1]?)";
  private static final Pattern HOST = Pattern.compile(LOOPBACK);
  private static final Pattern URL = Pattern.compile("\\w+://" + LOOPBACK + "(:\\d+)?(/.*)?");

  private Hosts() {}

  public static boolean isLoopback(String host) {
    return HOST.matcher(host).matches();
  }

  public static boolean isLoopbackUrl(String url) {
    return URL.matcher(url).matches();
  }
}
