package io.millrace.toolkit.cert;

import io.millrace.security.certificate.Certificates;
import io.millrace.toolkit.CommandFailure;
import java.util.regex.Pattern;

/// Names and addresses of servers, as certificates have them.
public final class Hosts {

  private static final Pattern NAME =
      Pattern.compile("(\\*\\.)?[A-Za-z0-9_]([A-Za-z0-9_-]*[A-Za-z0-9_])?(\\.[A-Za-z0-9_-]+)*");

  private Hosts() {}

  /// The host in `keytool`'s words.
  ///
  /// @throws CommandFailure if it is none
  public static String alternativeName(String host) {
    if (Certificates.isAddress(host)) {
      return "ip:" + host;
    }
    if (NAME.matcher(host).matches()) {
      return "dns:" + host;
    }
    throw CommandFailure.usage(
        "'" + host + "' is neither a host name nor an address", "for example: node1.example.com");
  }
}
