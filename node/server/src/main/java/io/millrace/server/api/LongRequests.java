package io.millrace.server.api;

import io.millrace.network.request.ApiHandler;
import io.millrace.network.request.Request;
import io.millrace.network.request.Responder;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;

/// Has workers answer the requests of an API that take long, so that the loop goes on with its
/// other connections.
///
/// @param handler safe on any thread
public record LongRequests<T extends ApiMessage>(
    ApiHandler<T> handler, BiPredicate<Request, T> takesLong, Executor workers)
    implements ApiHandler<T> {

  @Override
  public Executor largeRequests() {
    return workers;
  }

  @Override
  public AbstractRequest decode(ApiKeys api, short version, ByteBuffer body) {
    return handler.decode(api, version, body);
  }

  @Override
  public void handle(Request request, T body, Responder out) {
    if (!request.connection().loop().inLoop() || !takesLong.test(request, body)) {
      handler.handle(request, body, out);
      return;
    }
    Runnable step =
        () -> {
          try {
            handler.handle(request, body, out);
          } catch (RuntimeException | Error e) {
            out.fail(e);
          }
        };
    workers.execute(request.connection().counted(step));
  }
}
