package io.millrace.security;

import io.millrace.runtime.Invariant;
import java.util.Map;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.callback.CallbackHandler;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.jspecify.annotations.Nullable;

/// The JDK's side of one GSSAPI exchange. It reads the node's key table when it is made, so that
/// waits for the first token, which is looked at off the connection's loop.
final class KerberosServer implements SaslServer {

  private final Subject node;
  private final KerberosName principal;
  private final CallbackHandler callbacks;
  private @Nullable SaslServer jdks;

  KerberosServer(Subject node, KerberosName principal, CallbackHandler callbacks) {
    this.node = node;
    this.principal = principal;
    this.callbacks = callbacks;
  }

  private SaslServer begun() {
    return Invariant.present(jdks, "exchange with a token");
  }

  @Override
  public byte[] evaluateResponse(byte[] token) throws SaslException {
    if (jdks == null) {
      try {
        jdks =
            Subject.callAs(
                node,
                () ->
                    Sasl.createSaslServer(
                        SaslConfigs.GSSAPI_MECHANISM,
                        principal.serviceName(),
                        principal.hostName(),
                        Map.of(),
                        callbacks));
      } catch (CompletionException e) {
        throw new SaslException("The node cannot use its keytab", e.getCause());
      }
    }
    return begun().evaluateResponse(token);
  }

  @Override
  public String getMechanismName() {
    return SaslConfigs.GSSAPI_MECHANISM;
  }

  @Override
  public boolean isComplete() {
    return jdks != null && jdks.isComplete();
  }

  @Override
  public String getAuthorizationID() {
    return begun().getAuthorizationID();
  }

  @Override
  public Object getNegotiatedProperty(String name) {
    return begun().getNegotiatedProperty(name);
  }

  @Override
  public byte[] unwrap(byte[] bytes, int offset, int length) throws SaslException {
    return begun().unwrap(bytes, offset, length);
  }

  @Override
  public byte[] wrap(byte[] bytes, int offset, int length) throws SaslException {
    return begun().wrap(bytes, offset, length);
  }

  @Override
  public void dispose() throws SaslException {
    if (jdks != null) {
      jdks.dispose();
    }
  }
}
