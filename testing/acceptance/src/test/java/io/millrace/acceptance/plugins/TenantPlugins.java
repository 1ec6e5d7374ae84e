package io.millrace.acceptance.plugins;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/// Plug-ins as an operator would write them. Each depends on a setting of its own.
public final class TenantPlugins {

  private TenantPlugins() {}

  private static String required(Map<String, ?> settings, String key) {
    return Objects.requireNonNull((String) settings.get(key), key + " is required");
  }

  /// Accepts every user with the password `tenant.password`.
  public static final class Passwords implements AuthenticateCallbackHandler {
    private String password;

    @Override
    public void configure(
        Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> jaas) {
      password = required(settings, "tenant.password");
    }

    @Override
    public void handle(Callback[] callbacks) {
      for (Callback callback : callbacks) {
        if (callback instanceof PlainAuthenticateCallback plain) {
          plain.authenticated(password.equals(new String(plain.password())));
        }
      }
    }

    @Override
    public void close() {}
  }

  /// Appends `tenant.name` to user names, and forwards principals in its own format.
  public static final class Principals implements KafkaPrincipalBuilder, Configurable {
    private String tenant;

    @Override
    public void configure(Map<String, ?> settings) {
      tenant = required(settings, "tenant.name");
    }

    @Override
    public KafkaPrincipal build(AuthenticationContext context) {
      String user =
          context instanceof SaslAuthenticationContext sasl
              ? sasl.server().getAuthorizationID()
              : "node";
      if (user.equals("broken")) {
        throw new NoClassDefFoundError("a/Dependency");
      }
      return new KafkaPrincipal("User", user + "@" + tenant);
    }

    @Override
    public byte[] serialize(KafkaPrincipal principal) {
      return principal.getName().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public KafkaPrincipal deserialize(byte[] bytes) {
      return new KafkaPrincipal("User", "forwarded-" + new String(bytes, StandardCharsets.UTF_8));
    }
  }

  /// Fails if a process configures it twice, like plug-ins with static state.
  public static final class SingletonAuthorizer extends StandardAuthorizer {
    private static final AtomicBoolean CONFIGURED = new AtomicBoolean();

    @Override
    public void configure(Map<String, ?> settings) {
      if (CONFIGURED.getAndSet(true)) {
        throw new IllegalStateException("configured twice");
      }
      super.configure(settings);
    }
  }

  /// Rejects the topic setting that `tenant.forbidden` names.
  public static final class Policy implements CreateTopicPolicy, AlterConfigPolicy {
    private String forbidden;

    @Override
    public void configure(Map<String, ?> settings) {
      forbidden = required(settings, "tenant.forbidden");
    }

    @Override
    public void validate(CreateTopicPolicy.RequestMetadata request) {
      check(request.configs());
    }

    @Override
    public void validate(AlterConfigPolicy.RequestMetadata request) {
      check(request.configs());
    }

    private void check(Map<String, String> configs) {
      if (configs.containsKey(forbidden)) {
        throw new PolicyViolationException(forbidden + " is forbidden");
      }
    }

    @Override
    public void close() {}
  }
}
