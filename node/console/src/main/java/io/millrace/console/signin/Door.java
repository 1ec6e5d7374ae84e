package io.millrace.console.signin;

import io.millrace.admin.client.CallFailure;
import io.millrace.console.call.Visitor;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/// Lets visitors in. Any thread.
public interface Door {

  /// How one signs in here, as the pages name it: `none`, `token`, `password` or `openid`.
  String way();

  /// Who makes a call; null where the visitor has to sign in first. Does not block.
  ///
  /// @param authorization the header of this name
  /// @param cookies the header `Cookie`
  @Nullable Visitor visitor(
      @Nullable String authorization, @Nullable String cookies, InetAddress address);

  /// Lets a user in. May take long.
  ///
  /// @return the cookie that proves it from now on, with its attributes
  /// @throws CallFailure where the password is wrong, or cannot be tried now
  default String signIn(String user, String password, InetAddress address) throws CallFailure {
    throw new CallFailure(404, "Sign-in is not enabled on this console");
  }

  /// Checks a password for a single call, without starting a session. May block.
  ///
  /// @return null if the password is wrong, or passwords are not accepted here
  /// @throws CallFailure if the password cannot be checked now
  default @Nullable Visitor authenticate(String user, String password, InetAddress address)
      throws CallFailure {
    return null;
  }

  /// Forgets a visitor.
  ///
  /// @return what makes the browser forget its cookie
  default String signOut(@Nullable String cookies) {
    return "";
  }
}
