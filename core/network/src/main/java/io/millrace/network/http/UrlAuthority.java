package io.millrace.network.http;

import java.net.URI;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The user and host of a URL. [URI] reports neither if the host name has an underscore, as the
/// names of containers often do.
///
/// @param userInfo decoded
/// @param host an IPv6 address keeps its brackets
public record UrlAuthority(@Nullable String userInfo, String host) {
  private static final Pattern SYNTAX =
      Pattern.compile("(?s)(?:(.*)@)?([\\w.-]+|\\[[^]]+])(?::(\\d{1,5})?)?");

  /// Empty unless the URL has a valid host and port.
  public static Optional<UrlAuthority> of(URI url) {
    Matcher parts = SYNTAX.matcher(url.getAuthority() == null ? "" : url.getAuthority());
    return parts.matches() && (parts.group(3) == null || Integer.parseInt(parts.group(3)) <= 0xFFFF)
        ? Optional.of(new UrlAuthority(parts.group(1), parts.group(2)))
        : Optional.empty();
  }

  /// Without the password.
  @Override
  public String toString() {
    return host;
  }
}
