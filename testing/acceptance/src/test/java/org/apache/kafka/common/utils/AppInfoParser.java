package org.apache.kafka.common.utils;

/// Kafka 4.4 has moved this class. The file connectors of 4.3.1, the newest on Central, still look
/// for it here when Connect asks them for their version.
public final class AppInfoParser {

  private AppInfoParser() {}

  public static String getVersion() {
    return org.apache.kafka.common.utils.internals.AppInfoParser.getVersion();
  }
}
