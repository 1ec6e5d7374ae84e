package io.millrace.console.signin;

import io.millrace.console.call.Visitor;
import io.millrace.console.call.Visitor.Rights;
import java.net.InetAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// Lets everybody in, as the node's listeners do. Only for the loopback address.
public final class OpenDoor implements Door {

  private final boolean readOnly;
  private final Rights rights;

  public OpenDoor(boolean readOnly, Rights rights) {
    this.readOnly = readOnly;
    this.rights = rights;
  }

  @Override
  public String way() {
    return "none";
  }

  @Override
  public Visitor visitor(
      @Nullable String authorization, @Nullable String cookies, InetAddress address) {
    return new Visitor(KafkaPrincipal.ANONYMOUS, address, readOnly, rights);
  }
}
