package io.millrace.export.elastic;

import static io.millrace.metadata.json.PlainJson.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.export.delivery.HttpSender;
import io.millrace.export.delivery.Outbox;
import io.millrace.export.delivery.SendResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds documents by the bulk API, and sorts them by what became of each: a store that is busy
/// takes some and wants others again.
public final class BulkSink implements Outbox.Sink<Document> {

  /// Enough to know what became of each, in their order.
  private static final String PATH = "/_bulk?filter_path=items.*.status,items.*.error";

  private static final int TOO_LARGE = 413;
  private static final int CONFLICT = 409;

  private final HttpSender server;

  public BulkSink(HttpSender server) {
    this.server = server;
  }

  @Override
  public SendResult<Document> send(List<Document> batch) throws IOException, InterruptedException {
    StringBuilder body = new StringBuilder(512 * batch.size());
    for (Document document : batch) {
      body.append("{\"create\":{\"_index\":\"").append(document.index()).append("\"}}\n");
      body.append(document.json().get()).append('\n');
    }
    HttpSender.Reply reply =
        server.post(PATH, "application/x-ndjson", body.toString().getBytes(StandardCharsets.UTF_8));
    if (reply.isFine()) {
      return sorted(batch, reply.body());
    }
    if (reply.status() == TOO_LARGE && batch.size() > 1) {
      int half = batch.size() / 2;
      return send(batch.subList(0, half)).and(send(batch.subList(half, batch.size())));
    }
    String why = "status " + reply.status() + " " + reason(reply.body());
    // Wrong credentials and URLs are mended by people, and until then the queue keeps what it can.
    return reply.status() == TOO_LARGE
        ? SendResult.rejected(batch.size(), why)
        : SendResult.retry(batch, reply.retryAfterMs(), why);
  }

  private SendResult<Document> sorted(List<Document> batch, byte[] body) throws IOException {
    JsonNode items = JSON.readTree(body).path("items");
    if (items.size() != batch.size()) {
      throw new IOException("invalid response to a bulk request");
    }
    int taken = 0;
    int refused = 0;
    List<Document> again = new ArrayList<>();
    String why = "";
    for (int i = 0; i < batch.size(); i++) {
      JsonNode item = items.get(i).path("create");
      int status = item.path("status").asInt();
      if (status < 300 || status == CONFLICT) {
        taken++;
        continue;
      }
      if (status == 429 || status >= 500) {
        again.add(batch.get(i));
      } else {
        refused++;
      }
      if (why.isEmpty() || (refused == 1 && status < 500 && status != 429)) {
        why = describe(item.path("error"));
      }
    }
    return new SendResult<>(taken, refused, again, 0, why);
  }

  private String reason(byte @Nullable [] body) {
    try {
      return describe(JSON.readTree(body == null ? new byte[0] : body).path("error"));
    } catch (IOException _) {
      return "";
    }
  }

  private static String describe(JsonNode error) {
    String text = error.path("type").asText() + ": " + error.path("reason").asText();
    return text.length() <= 300 ? text : text.substring(0, 300) + "…";
  }
}
