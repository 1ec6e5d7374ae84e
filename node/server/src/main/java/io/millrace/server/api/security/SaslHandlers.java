package io.millrace.server.api.security;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.FailedSignIn;
import io.millrace.runtime.Clock;
import io.millrace.security.SaslSession;
import io.millrace.security.SaslSession.Verdict;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;

/// SaslHandshake and SaslAuthenticate: how clients sign in. Where there is nothing to sign in to,
/// or where that is over, they are told ILLEGAL_SASL_STATE.
public record SaslHandlers(Clock clock) {

  public ApiHandler<SaslHandshakeRequestData> handshake() {
    return (request, body, out) -> {
      SaslSession session = request.connection().sasl();
      SaslHandshakeResponseData response = new SaslHandshakeResponseData();
      if (session == null || !session.admitHandshake(clock.nanos())) {
        out.respond(response.setErrorCode(Errors.ILLEGAL_SASL_STATE.code()));
        return;
      }
      response.setMechanisms(session.mechanisms());
      if (session.begin(body.mechanism(), request.version() == 0)) {
        out.respond(response);
      } else {
        FailedSignIn.log(
            request.connection(),
            new SaslAuthenticationException(
                "The client's SASL mechanism is none of " + session.mechanisms()));
        response.setErrorCode(Errors.UNSUPPORTED_SASL_MECHANISM.code());
        FailedSignIn.hangUp(request.connection(), session, () -> out.respond(response));
      }
    };
  }

  public ApiHandler<SaslAuthenticateRequestData> authenticate() {
    return (request, body, out) -> {
      SaslSession session = request.connection().sasl();
      SaslAuthenticateResponseData response = new SaslAuthenticateResponseData();
      if (session == null || session.isKnown(clock.nanos())) {
        out.respond(
            response
                .setErrorCode(Errors.ILLEGAL_SASL_STATE.code())
                .setErrorMessage(
                    "SaslAuthenticate request received after successful authentication"));
        return;
      }
      session.take(
          body.authBytes(),
          clock,
          request.connection().loop(),
          verdict -> {
            switch (verdict) {
              case Verdict.Answered answered ->
                  out.respond(
                      response
                          .setAuthBytes(answered.token())
                          .setSessionLifetimeMs(answered.sessionMs()));
              case Verdict.Refused refused -> {
                FailedSignIn.log(request.connection(), refused.why());
                response
                    .setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
                    .setErrorMessage(refused.why().getMessage());
                FailedSignIn.hangUp(request.connection(), session, () -> out.respond(response));
              }
            }
          });
    };
  }
}
