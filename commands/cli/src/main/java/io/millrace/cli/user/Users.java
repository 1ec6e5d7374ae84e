package io.millrace.cli.user;

import io.millrace.toolkit.client.Failures;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.security.JaasContext;
import org.jspecify.annotations.Nullable;

/// The cluster's users and their SCRAM credentials.
public final class Users {

  private Users() {}

  /// The credentials by user, in alphabetical order.
  static SortedMap<String, List<ScramCredentialInfo>> all(Admin admin) {
    SortedMap<String, List<ScramCredentialInfo>> users = new TreeMap<>();
    Failures.await("users", admin.describeUserScramCredentials().all())
        .forEach((name, user) -> users.put(name, user.credentialInfos()));
    return users;
  }

  /// The SCRAM user that a client with these properties signs in as; null if there is none.
  public static @Nullable String own(Map<String, Object> clientConfig) {
    Map<String, ?> config = new AdminClientConfig(clientConfig).values();
    boolean scram =
        String.valueOf(config.get(AdminClientConfig.SECURITY_PROTOCOL_CONFIG))
                .toUpperCase(Locale.ROOT)
                .startsWith("SASL")
            && String.valueOf(config.get(SaslConfigs.SASL_MECHANISM)).startsWith("SCRAM");
    if (!scram) {
      return null;
    }
    var options =
        JaasContext.loadClientContext(config).configurationEntries().getFirst().getOptions();
    // A delegation token signs in as its owner.
    return options.get("username") instanceof String name
            && !"true".equals(options.get("tokenauth"))
        ? name
        : null;
  }

  /// Gives a user this password, once for each credential.
  static void set(
      Admin admin, String name, Collection<ScramCredentialInfo> credentials, String password) {
    List<UserScramCredentialAlteration> changes = new ArrayList<>();
    for (ScramCredentialInfo credential : credentials) {
      changes.add(new UserScramCredentialUpsertion(name, credential, password));
    }
    change(admin, name, changes);
  }

  static void change(Admin admin, String name, List<UserScramCredentialAlteration> changes) {
    // The controller rejects a request that names a user twice, even for different mechanisms.
    for (UserScramCredentialAlteration change : changes) {
      Failures.await("user " + name, admin.alterUserScramCredentials(List.of(change)).all());
    }
  }

  static List<String> mechanisms(Collection<ScramCredentialInfo> credentials) {
    return credentials.stream().map(each -> each.mechanism().mechanismName()).toList();
  }
}
