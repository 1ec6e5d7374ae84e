package io.millrace.peer;

import java.nio.charset.StandardCharsets;
import javax.security.sasl.SaslException;

/// The client's side of a SASL mechanism, for one sign-in. One thread at a time.
public interface SaslTokens {

  /// What the client begins with.
  ///
  /// @throws SaslException where the client has nothing to show
  byte[] first() throws SaslException;

  /// Whether the client has made its last token, and the other side owes none.
  boolean isComplete();

  /// Answers a token of the other side, with nothing after the last one.
  ///
  /// @throws SaslException where it is not the one that it claims to be
  byte[] answer(byte[] token) throws SaslException;

  /// The password itself (RFC 4616).
  static SaslTokens plain(String user, String password) {
    return new SaslTokens() {
      @Override
      public byte[] first() {
        return ("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8);
      }

      @Override
      public boolean isComplete() {
        return true;
      }

      @Override
      public byte[] answer(byte[] token) {
        return new byte[0];
      }
    };
  }
}
