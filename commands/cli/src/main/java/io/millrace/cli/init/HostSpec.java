package io.millrace.cli.init;

import io.millrace.metadata.config.Rack;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.cert.Hosts;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/// A `HOST[=RACK]` of the command line.
///
/// @param rack empty for none
record HostSpec(String host, String rack) {

  /// @throws CommandFailure if one is invalid, or a host is named twice
  static List<HostSpec> parse(List<String> words) {
    List<HostSpec> specs = new ArrayList<>();
    for (String word : words) {
      String[] parts = word.split("=", 2);
      var spec = new HostSpec(parts[0], parts.length == 2 ? parts[1] : "");
      if (!isHost(spec.host) || (parts.length == 2 && !spec.rack.matches("[\\w./-]+"))) {
        throw CommandFailure.usage(
            "'" + word + "' is not HOST or HOST=RACK",
            "give a name or an address without a port, such as h1.example.com or 10.0.0.5=zone-a");
      }
      if (specs.stream().anyMatch(it -> it.is(spec.host))) {
        throw CommandFailure.usage(spec.host + " is named twice", "a host runs one node");
      }
      specs.add(spec);
    }
    return specs;
  }

  /// The hosts that are controllers by default: spread over the regions, and then over the racks.
  static List<HostSpec> spread(List<HostSpec> hosts, int count) {
    List<HostSpec> chosen = new ArrayList<>();
    Comparator<HostSpec> leastUsed =
        Comparator.comparingLong(
                (HostSpec host) -> chosen.stream().filter(host::sharesRegion).count())
            .thenComparingLong(
                host -> chosen.stream().filter(it -> it.rack.equals(host.rack)).count());
    while (chosen.size() < count) {
      chosen.add(hosts.stream().filter(it -> !chosen.contains(it)).min(leastUsed).orElseThrow());
    }
    return chosen;
  }

  private boolean sharesRegion(HostSpec other) {
    return Objects.equals(Rack.regionOf(rack), Rack.regionOf(other.rack));
  }

  boolean is(String otherHost) {
    return canonical(host).equalsIgnoreCase(canonical(otherHost));
  }

  /// An IPv6 address has many spellings.
  private static String canonical(String host) {
    return host.contains(":") ? InetAddress.ofLiteral(host).getHostAddress() : host;
  }

  private static boolean isHost(String host) {
    try {
      return Hosts.alternativeName(host).startsWith("ip:")
          ? !InetAddress.ofLiteral(host).isAnyLocalAddress()
          : host.matches("(?i)[a-z0-9]([a-z0-9-]*[a-z0-9])?(\\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*");
    } catch (CommandFailure | IllegalArgumentException _) {
      return false;
    }
  }
}
