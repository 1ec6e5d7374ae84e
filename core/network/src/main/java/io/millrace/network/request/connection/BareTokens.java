package io.millrace.network.request.connection;

import io.millrace.network.request.FailedSignIn;
import io.millrace.runtime.Connection;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.ReceiveBuffer;
import io.millrace.security.SaslSession;
import io.millrace.security.SaslSession.Verdict;

/// SASL tokens that come and go without requests around them, each behind its length: what version
/// 0 of SaslHandshake leads to. Belongs to the connection's loop.
final class BareTokens {

  private BareTokens() {}

  /// Takes the token at the front of the buffer, which has its length.
  ///
  /// @return the bytes that it needs in all where it has not arrived whole, else 0
  static int cut(RequestChannel connection, ReceiveBuffer in) {
    SaslSession session = Invariant.present(connection.sasl(), "SASL session");
    int start = in.readIndex();
    int size = in.bytes().getInt(start);
    if (size < 0 || size > session.listener().maxTokenBytes()) {
      connection.closeMalformed("a SASL token of " + size + " bytes");
      return 0;
    }
    if (in.readableBytes() - 4 < size) {
      return size + 4;
    }
    byte[] token = new byte[size];
    in.bytes().get(start + 4, token);
    in.readIndex(start + 4 + size);
    answer(connection, session, token);
    return 0;
  }

  /// A client that is refused gets no answer, only a closed connection, and that late, so that
  /// guessing takes long.
  private static void answer(RequestChannel connection, SaslSession session, byte[] token) {
    Token answer = new Token();
    connection.enqueue(answer);
    session.take(
        token,
        connection.context().node().clock(),
        connection.loop(),
        verdict -> {
          switch (verdict) {
            case Verdict.Answered answered -> {
              answer.bytes = answered.token();
              connection.wake(answer);
            }
            case Verdict.Refused refused -> {
              FailedSignIn.log(connection, refused.why());
              FailedSignIn.hangUp(connection, session, () -> {});
            }
          }
        });
  }

  private static final class Token extends Answer {

    private byte[] bytes = new byte[0];

    @Override
    protected boolean encode(Connection out, int throttleMs) {
      out.reserve(4 + bytes.length).putInt(bytes.length).put(bytes);
      out.commit();
      return true;
    }

    @Override
    protected void discard() {}
  }
}
