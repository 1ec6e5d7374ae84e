package io.millrace.console.signin;

import io.millrace.admin.client.CallFailure;
import io.millrace.console.call.Visitor;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/// Authenticates users of `millrace dev --secure` by the printed token or by a SCRAM password.
///
/// Password sessions use a bearer token too, because browsers send a cookie of 127.0.0.1 to every
/// port of that host.
public record DevAuthenticator(TokenDoor link, PasswordDoor passwords) implements Door {

  @Override
  public String way() {
    return "token-or-password";
  }

  @Override
  public @Nullable Visitor visitor(
      @Nullable String authorization, @Nullable String cookies, InetAddress address) {
    Visitor owner = link.visitor(authorization, null, address);
    return owner != null ? owner : passwords.visitor(null, asCookie(authorization), address);
  }

  @Override
  public @Nullable Visitor authenticate(String user, String password, InetAddress address)
      throws CallFailure {
    return passwords.authenticate(user, password, address);
  }

  /// @return the bearer token of the new session
  public String createSession(String user, String password, InetAddress address)
      throws CallFailure {
    return Sessions.cookie(passwords.signIn(user, password, address));
  }

  public void endSession(@Nullable String authorization) {
    passwords.signOut(asCookie(authorization));
  }

  private static @Nullable String asCookie(@Nullable String authorization) {
    return authorization != null && authorization.startsWith(TokenDoor.SCHEME)
        ? Sessions.setCookie(authorization.substring(TokenDoor.SCHEME.length()))
        : null;
  }
}
