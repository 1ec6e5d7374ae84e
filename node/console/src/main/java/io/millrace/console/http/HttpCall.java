package io.millrace.console.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.client.CallFailure;
import io.millrace.console.call.Call;
import io.millrace.console.call.Visitor;
import io.millrace.network.http.Answer;
import io.millrace.network.http.Flow;
import io.millrace.network.http.Head;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One call over HTTP. Belongs to its thread.
final class HttpCall implements Call {

  private final Head head;
  private final Visitor visitor;
  private final byte[] body;
  private final Flow flow;

  HttpCall(Head head, Visitor visitor, byte[] body, Flow flow) {
    this.head = head;
    this.visitor = visitor;
    this.body = body;
    this.flow = flow;
  }

  @Override
  public Visitor visitor() {
    return visitor;
  }

  @Override
  public @Nullable String parameter(String name) {
    return head.parameter(name);
  }

  @Override
  public JsonNode body() throws CallFailure {
    return Json.object(body);
  }

  @Override
  public void answer(Object value) {
    Answer answer = Json.answer(200, value);
    flow.send(
        head.reads()
            ? answer.tagged().unlessKnown(head.header(HttpHeaderNames.IF_NONE_MATCH))
            : answer);
  }

  @Override
  public Lines stream() {
    flow.begin(true, "application/x-ndjson", Map.of());
    return new Lines() {
      @Override
      public void line(Object value) throws IOException {
        flow.piece(Json.line(value));
      }

      @Override
      public boolean isOpen() {
        return flow.isOpen();
      }

      @Override
      public void close() {
        // The answer ends with its handler: one that fails has a last line to say.
      }
    };
  }

  /// Names may hold anything: browsers read the encoded form, and nothing else can be in it.
  @Override
  public OutputStream download(String fileName, String type) {
    String name = URLEncoder.encode(fileName, StandardCharsets.UTF_8).replace("+", "%20");
    flow.begin(
        false,
        type,
        Map.of(HttpHeaderNames.CONTENT_DISPOSITION, "attachment; filename*=UTF-8''" + name));
    return flow.body();
  }

  /// The handler is done.
  void end() {
    if (!flow.hasBegun()) {
      throw new IllegalStateException("the call " + head.path() + " has no answer");
    }
    flow.finish();
  }
}
