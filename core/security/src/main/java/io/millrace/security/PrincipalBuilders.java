package io.millrace.security;

import io.millrace.metadata.config.Plugins;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.KafkaPrincipalSerde;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;

/// The `principal.builder.class` of one listener. Thread-safe.
///
/// Kafka creates a custom builder for each connection, so builders need not be thread-safe. Here
/// each call gets its own instance.
public final class PrincipalBuilders implements KafkaPrincipalBuilder {

  private static final String KEY = BrokerSecurityConfigs.PRINCIPAL_BUILDER_CLASS_CONFIG;

  private final Class<?> type;
  private final Map<String, ?> settings;

  private PrincipalBuilders(Class<?> type, Map<String, ?> settings) {
    this.type = type;
    this.settings = settings;
  }

  /// The configured builder, or `standard` if there is none.
  ///
  /// @throws org.apache.kafka.common.config.ConfigException if the class cannot be used
  static KafkaPrincipalBuilder of(Map<String, ?> settings, DefaultKafkaPrincipalBuilder standard) {
    if (!(settings.get(KEY) instanceof Class<?> type)
        || type == DefaultKafkaPrincipalBuilder.class) {
      return standard;
    }
    var builders = new PrincipalBuilders(type, settings);
    Plugins.close(builders.create());
    return builders;
  }

  /// Encodes the principals of a listener in forwarded requests.
  public static KafkaPrincipalSerde serde(Map<String, ?> settings) {
    return of(settings, new DefaultKafkaPrincipalBuilder(null, null));
  }

  @Override
  public KafkaPrincipal build(AuthenticationContext context) {
    return call(builder -> builder.build(context));
  }

  @Override
  public byte[] serialize(KafkaPrincipal principal) {
    return call(builder -> builder.serialize(principal));
  }

  @Override
  public KafkaPrincipal deserialize(byte[] bytes) {
    return call(builder -> builder.deserialize(bytes));
  }

  private KafkaPrincipalBuilder create() {
    return Plugins.create(KEY, type, KafkaPrincipalBuilder.class, settings);
  }

  /// Every failure becomes a [KafkaException], which ends only the connection or request.
  private <T> T call(Function<KafkaPrincipalBuilder, T> method) {
    KafkaPrincipalBuilder builder = create();
    try {
      return Objects.requireNonNull(method.apply(builder), "it returned null");
    } catch (KafkaException e) {
      throw e;
    } catch (RuntimeException | LinkageError e) {
      throw new KafkaException(type.getName() + " failed: " + e, e);
    } finally {
      Plugins.close(builder);
    }
  }
}
