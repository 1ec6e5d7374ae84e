package io.millrace.runtime.real.proxy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Sends a node's outgoing loopback connections through proxies. All nodes advertise their real
/// ports, so clients connect directly, while each region reaches a node through a proxy of its own.
///
/// @param proxyPorts by target port
public record LoopbackRoutes(Map<Integer, Integer> proxyPorts) {
  private static final String PROPERTY = "millrace.loopback.routes";

  /// The routes that this JVM was started with, normally none.
  public static LoopbackRoutes ofProcess() {
    Map<Integer, Integer> ports = new TreeMap<>();
    for (String route : System.getProperty(PROPERTY, "").split(",", -1)) {
      if (!route.isEmpty()) {
        String[] pair = route.split(":", 2);
        ports.put(Integer.valueOf(pair[0]), Integer.valueOf(pair[1]));
      }
    }
    return new LoopbackRoutes(ports);
  }

  public String toJvmOption() {
    return proxyPorts.entrySet().stream()
        .map(route -> route.getKey() + ":" + route.getValue())
        .collect(Collectors.joining(",", "-D" + PROPERTY + "=", ""));
  }

  public InetSocketAddress route(InetSocketAddress target) {
    Integer port = proxyPorts.get(target.getPort());
    return port != null && target.getAddress().isLoopbackAddress()
        ? new InetSocketAddress(InetAddress.getLoopbackAddress(), port)
        : target;
  }
}
