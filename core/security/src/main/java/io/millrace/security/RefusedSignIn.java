package io.millrace.security;

import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/// A client could not sign in.
///
/// @param address null for many clients
/// @param user that it has tried; null where it named none
/// @param reason for the operator
public record RefusedSignIn(
    @Nullable InetAddress address, String listener, @Nullable String user, String reason)
    implements Repeats.Event<RefusedSignIn> {

  private static final String VARIOUS = "various users or reasons";

  /// The same for any user.
  public RefusedSignIn ofAnyUser() {
    return user == null ? this : new RefusedSignIn(address, listener, null, reason);
  }

  @Override
  public RefusedSignIn broader() {
    return new RefusedSignIn(reason.equals(VARIOUS) ? null : address, listener, null, VARIOUS);
  }
}
