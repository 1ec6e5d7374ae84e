package io.millrace.cli.client;

import io.millrace.config.MetricsAddress;
import io.millrace.toolkit.CommandFailure;
import java.net.InetSocketAddress;

/// Parses the addresses in a command's arguments, without resolving them.
public final class HostPort {
  private HostPort() {}

  /// @param argument how an error names the text
  public static InetSocketAddress parse(String text, String argument, String example) {
    return MetricsAddress.parse(text.strip())
        .filter(it -> !it.host().isEmpty() && !it.host().contains("://"))
        .map(it -> InetSocketAddress.createUnresolved(it.host(), it.port()))
        .orElseThrow(
            () -> CommandFailure.usage(argument + " is not host:port", "for example: " + example));
  }
}
