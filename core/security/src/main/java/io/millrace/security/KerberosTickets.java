package io.millrace.security;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.authenticator.SaslServerCallbackHandler;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;

/// GSSAPI: clients bring a Kerberos ticket for this node. To check them the node needs its key
/// table only, and never asks the key distribution center.
///
/// Loaded only where a listener has the mechanism.
final class KerberosTickets {

  static final String MODULE = "com.sun.security.auth.module.Krb5LoginModule";

  private KerberosTickets() {}

  /// @throws ConfigException where the JAAS text does not lead to a key
  static SaslMechanisms.Way way(SaslCallbacks callbacks) {
    String mechanism = SaslConfigs.GSSAPI_MECHANISM;
    List<AppConfigurationEntry> jaas = callbacks.jaas(mechanism);

    Subject node = logIn(jaas, callbacks.settings());
    KerberosName principal =
        KerberosName.parse(node.getPrincipals(KerberosPrincipal.class).iterator().next().getName());
    Object service = callbacks.setting(mechanism, SaslConfigs.SASL_KERBEROS_SERVICE_NAME);
    if (service != null && !service.equals(principal.serviceName())) {
      throw new ConfigException(
          SaslConfigs.SASL_KERBEROS_SERVICE_NAME,
          service,
          "the node's principal is " + principal + ", and clients must ask for that service");
    }
    SaslCallbacks.Made made = callbacks.make(mechanism, SaslServerCallbackHandler::new);
    return new SaslMechanisms.Way(
        () -> new KerberosServer(node, principal, made.handler()), true, made.handler()::close);
  }

  private static Subject logIn(List<AppConfigurationEntry> jaas, Map<String, ?> settings) {
    List<AppConfigurationEntry> accepting = new ArrayList<>();
    for (AppConfigurationEntry entry : jaas) {
      if (!entry.getLoginModuleName().equals(MODULE)) {
        throw new ConfigException(
            SaslConfigs.SASL_JAAS_CONFIG, entry.getLoginModuleName(), "GSSAPI takes " + MODULE);
      }
      Map<String, Object> options = new HashMap<>(entry.getOptions());
      options.put("isInitiator", "false");
      accepting.add(new AppConfigurationEntry(MODULE, entry.getControlFlag(), options));
    }
    Configuration configuration =
        new Configuration() {
          @Override
          public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
            return accepting.toArray(AppConfigurationEntry[]::new);
          }
        };
    try {
      LoginContext login = new LoginContext("node", new Subject(), null, configuration);
      login.login();
      requireKeys(login.getSubject());
      return login.getSubject();
    } catch (LoginException e) {
      throw new ConfigException(
          JaasEntries.source(SaslConfigs.GSSAPI_MECHANISM, settings)
              + " does not provide a Kerberos key for this node: "
              + e.getMessage());
    }
  }

  /// An acceptor's login does not open its keytab, so only the first client would find the error.
  private static void requireKeys(Subject node) throws LoginException {
    for (KeyTab keytab : node.getPrivateCredentials(KeyTab.class)) {
      KerberosPrincipal principal = keytab.getPrincipal();
      if (principal != null && keytab.getKeys(principal).length == 0) {
        throw new LoginException(
            "the keytab "
                + keytab
                + (keytab.exists()
                    ? " has no usable key for that principal"
                    : " is missing or unreadable"));
      }
    }
  }

  /// How users are called whose principals are known.
  ///
  /// @param settings of the listener, with `sasl.kerberos.principal.to.local.rules`
  /// @throws IllegalArgumentException where they are none
  static KerberosShortNamer names(Map<String, ?> settings) {
    List<String> rules = new ArrayList<>();
    if (settings.get(BrokerSecurityConfigs.SASL_KERBEROS_PRINCIPAL_TO_LOCAL_RULES_CONFIG)
        instanceof List<?> given) {
      given.forEach(rule -> rules.add(String.valueOf(rule)));
    }
    return KerberosShortNamer.fromUnparsedRules(defaultRealm(), rules);
  }

  private static String defaultRealm() {
    try {
      return new KerberosPrincipal("x", KerberosPrincipal.KRB_NT_PRINCIPAL).getRealm();
    } catch (IllegalArgumentException e) {
      return "";
    }
  }
}
