package io.millrace.console.signin;

import java.nio.charset.StandardCharsets;
import org.jose4j.base64url.Base64Url;
import org.jose4j.lang.HashUtil;

/// One browser's way to the provider and back. All its proofs follow from one secret in that
/// browser's cookie, so the node keeps nothing for people who have not signed in.
///
/// @param origin of the console, as the browser names it
record OpenIdAttempt(String secret, String origin) {

  /// The page to which the provider sends the browser back.
  String redirectUri() {
    return origin + "/signed-in";
  }

  /// Shows that the browser which comes back is the one that went.
  String state() {
    return hash("state " + secret);
  }

  /// Shows that the ID token was made for this attempt.
  String nonce() {
    return hash("nonce " + secret);
  }

  /// Shows the provider that its code was not stolen (PKCE).
  String verifier() {
    return hash("verifier " + secret);
  }

  String challenge() {
    return hash(verifier());
  }

  private static String hash(String text) {
    return Base64Url.encode(
        HashUtil.getMessageDigest("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
  }
}
