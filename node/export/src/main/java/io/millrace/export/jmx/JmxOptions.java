package io.millrace.export.jmx;

import io.millrace.admin.report.SettingWarning;
import io.millrace.admin.text.Hosts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;

/// How the JVM's system properties configure JMX.
public record JmxOptions(Properties system) {
  private static final String AGENT = "com.sun.management.";
  private static final String REMOTE = AGENT + "jmxremote.";

  /// The launcher sets it if the JVM has an agent.
  private static final String SWITCH = "millrace.jmx";

  /// Whether something may read MBeans. Loads no class of JMX.
  public boolean isUsed() {
    String forced = system.getProperty(SWITCH);
    return forced == null ? startsManagementAgent() : Boolean.parseBoolean(forced);
  }

  private boolean startsManagementAgent() {
    for (String key : system.stringPropertyNames()) {
      if (key.startsWith(AGENT)) {
        return true;
      }
    }
    return false;
  }

  /// Warns of a port that other hosts can use without authentication, or with a password in plain
  /// text.
  public List<SettingWarning> exposures() {
    if (!startsManagementAgent()) {
      return List.of();
    }
    Properties options;
    try {
      options = withConfigFile();
    } catch (IOException e) {
      return exposure("the JMX configuration cannot be checked: " + e, "make the file readable");
    }
    String host = options.getProperty(REMOTE + "host", "").strip();
    if (!options.containsKey(REMOTE + "port") || (!host.isEmpty() && Hosts.isLoopback(host))) {
      return List.of();
    }
    boolean tls = flag(options, "ssl", true);
    boolean passwords = flag(options, "authenticate", true);
    if (!passwords && !(tls && flag(options, "ssl.need.client.auth", false))) {
      return exposure(
          "the JMX port accepts other hosts without authentication",
          "require a password and TLS, or bind it to a loopback address");
    }
    return tls
        ? List.of()
        : exposure("the JMX port receives passwords without TLS", "set " + REMOTE + "ssl=true");
  }

  /// As in the JVM, system properties override the file.
  private Properties withConfigFile() throws IOException {
    String standard = system.getProperty("java.home") + "/conf/management/management.properties";
    Path file = Path.of(system.getProperty(AGENT + "config.file", standard));
    Properties options = new Properties();
    if (system.containsKey(AGENT + "config.file") || Files.exists(file)) {
      try (InputStream in = Files.newInputStream(file)) {
        options.load(in);
      }
    }
    options.putAll(system);
    return options;
  }

  private static boolean flag(Properties options, String name, boolean byDefault) {
    return Boolean.parseBoolean(options.getProperty(REMOTE + name, Boolean.toString(byDefault)));
  }

  private static List<SettingWarning> exposure(String text, String remedy) {
    return List.of(new SettingWarning(true, text, remedy + ": see docs/operate/monitoring.md#jmx"));
  }
}
