package io.millrace.console.signin;

import io.millrace.console.call.Visitor;
import io.millrace.console.call.Visitor.Rights;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// Lets in who has the token of the link that `millrace dev` prints. It comes in a header, never in
/// a cookie: those of 127.0.0.1 go to every port there.
public final class TokenDoor implements Door {

  private static final int BYTES = 24;
  static final String SCHEME = "Bearer ";

  private final byte[] token;
  private final KafkaPrincipal principal;
  private final boolean readOnly;
  private final Rights rights;

  /// @param principal whom the token stands for
  public TokenDoor(String token, KafkaPrincipal principal, boolean readOnly, Rights rights) {
    this.token = token.getBytes(StandardCharsets.UTF_8);
    this.principal = principal;
    this.readOnly = readOnly;
    this.rights = rights;
  }

  /// A token that nobody guesses.
  public static String newToken() {
    byte[] random = new byte[BYTES];
    new SecureRandom().nextBytes(random);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(random);
  }

  @Override
  public String way() {
    return "token";
  }

  @Override
  public @Nullable Visitor visitor(
      @Nullable String authorization, @Nullable String cookies, InetAddress address) {
    boolean known =
        authorization != null
            && authorization.startsWith(SCHEME)
            && MessageDigest.isEqual(
                token, authorization.substring(SCHEME.length()).getBytes(StandardCharsets.UTF_8));
    return known ? new Visitor(principal, address, readOnly, rights) : null;
  }
}
