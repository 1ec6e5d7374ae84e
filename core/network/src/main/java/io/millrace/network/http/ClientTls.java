package io.millrace.network.http;

import java.util.Map;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/// Reads the certificates of an HTTP client from the `ssl.*` settings of Kafka's clients.
public final class ClientTls {
  private ClientTls() {}

  /// @throws org.apache.kafka.common.KafkaException if a setting or a store cannot be used
  public static SSLContext context(Map<String, ?> settings) {
    ConfigDef known = new ConfigDef();
    SslConfigs.addClientSslSupport(known);
    try (var stores = new DefaultSslEngineFactory()) {
      stores.configure(known.parse(settings));
      return stores.sslContext();
    }
  }
}
