package io.millrace.toolkit.cert;

import io.millrace.toolkit.CommandFailure;
import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/// Names and addresses of servers, as certificates have them.
public final class Hosts {
  private static final Pattern ADDRESS =
      Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|[0-9a-fA-F:]*:[0-9a-fA-F:.]*");

  private static final Pattern NAME =
      Pattern.compile("(\\*\\.)?[A-Za-z0-9_]([A-Za-z0-9_-]*[A-Za-z0-9_])?(\\.[A-Za-z0-9_-]+)*");

  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;

  private Hosts() {}

  /// The host in `keytool`'s words.
  ///
  /// @throws CommandFailure if it is none
  public static String alternativeName(String host) {
    if (ADDRESS.matcher(host).matches()) {
      return "ip:" + host;
    }
    if (NAME.matcher(host).matches()) {
      return "dns:" + host;
    }
    throw CommandFailure.usage(
        "'" + host + "' is neither a host name nor an address", "for example: node1.example.com");
  }

  /// Whether a certificate's name, which may begin with `*.`, stands for a host.
  static boolean matches(String name, String host) {
    if (ADDRESS.matcher(host).matches()) {
      return ADDRESS.matcher(name).matches()
          && InetAddress.ofLiteral(name).equals(InetAddress.ofLiteral(host));
    }
    int dot = host.indexOf('.');
    return name.equalsIgnoreCase(host)
        || dot > 0 && name.equalsIgnoreCase("*" + host.substring(dot));
  }

  /// Those that a certificate names.
  static List<String> of(X509Certificate certificate) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names == null
          ? List.of()
          : names.stream()
              .filter(
                  name -> name.getFirst().equals(DNS_NAME) || name.getFirst().equals(IP_ADDRESS))
              .map(name -> String.valueOf(name.get(1)))
              .toList();
    } catch (CertificateParsingException _) {
      return List.of();
    }
  }
}
