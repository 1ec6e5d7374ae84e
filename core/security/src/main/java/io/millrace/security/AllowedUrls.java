package io.millrace.security;

import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;

/// Kafka's classes open a URL only where a system property of the process allows it, since the
/// settings of a client may come from anybody. A node's settings are its operator's: what stands
/// there is allowed, unless the operator has set the property to something else.
final class AllowedUrls {

  private static final String PROPERTY = BrokerSecurityConfigs.ALLOWED_SASL_OAUTHBEARER_URLS_CONFIG;

  /// What the property has from us. Guarded by the class.
  private static final Set<String> OURS = new TreeSet<>();

  private AllowedUrls() {}

  /// Does something for which this URL is allowed meanwhile.
  static synchronized void with(String url, Runnable step) {
    boolean added = add(url);
    try {
      step.run();
    } finally {
      if (added) {
        OURS.remove(url.trim());
        publish();
      }
    }
  }

  /// Allows the URL that this node gets its own tokens from. The console's clients ask it, too.
  static synchronized void forGood(String url) {
    add(url);
  }

  private static boolean add(String url) {
    boolean isOperators = OURS.isEmpty() && System.getProperty(PROPERTY) != null;
    if (isOperators || !OURS.add(url.trim())) {
      return false;
    }
    publish();
    return true;
  }

  private static void publish() {
    if (OURS.isEmpty()) {
      System.clearProperty(PROPERTY);
    } else {
      System.setProperty(PROPERTY, String.join(",", OURS));
    }
  }
}
