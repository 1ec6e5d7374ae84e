package io.millrace.console.records;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.admin.client.ClusterClients;
import io.millrace.console.call.ActionGuard;
import io.millrace.console.call.Call;
import io.millrace.console.call.CallHandler;
import io.millrace.console.call.Routes;
import io.millrace.console.call.Visitor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// A call without a browser: its answers are kept as the browser would read them.
public final class HandWrittenCall implements Call {

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(
                  JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
          .build();

  private final Map<String, String> parameters = new HashMap<>();
  private final Visitor visitor;
  private final ByteArrayOutputStream file = new ByteArrayOutputStream();

  /// What came back, in order.
  public final List<JsonNode> lines = new CopyOnWriteArrayList<>();

  /// Whether the browser still listens, asked after each line.
  Predicate<JsonNode> listens = _ -> true;

  private volatile boolean open = true;
  private JsonNode body = JSON.createObjectNode();

  private HandWrittenCall(Visitor visitor, String... parameters) {
    this.visitor = visitor;
    for (int i = 0; i < parameters.length; i += 2) {
      this.parameters.put(parameters[i], parameters[i + 1]);
    }
  }

  /// All calls about records.
  ///
  /// @param notes gets what the audit log would get
  static Routes routes(ClusterClients clients, Map<String, String> settings, List<String> notes) {
    var routes = new Routes();
    new RecordCalls(
            clients,
            RecordSettings.of(settings),
            new ActionGuard((visitor, action, _) ->
                notes.add(
                    String.join(
                        " ",
                        visitor.principal().getName(),
                        action.api().name,
                        action.detail(),
                        action.topic()))))
        .addTo(routes);
    return routes;
  }

  /// A call of somebody who may do everything.
  static HandWrittenCall of(String... parameters) {
    return new HandWrittenCall(visitor("alice", _ -> true), parameters);
  }

  public static HandWrittenCall by(Visitor visitor, String... parameters) {
    return new HandWrittenCall(visitor, parameters);
  }

  /// @param may which operations are allowed, on whatever
  static Visitor visitor(String name, Predicate<AclOperation> may) {
    return new Visitor(
        new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name),
        InetAddress.getLoopbackAddress(),
        false,
        (_, _, operation, _, _) -> may.test(operation));
  }

  /// The same with what a change brings along.
  public HandWrittenCall with(String json) throws IOException {
    body = JSON.readTree(json);
    return this;
  }

  public HandWrittenCall answeredBy(@Nullable CallHandler handler) throws Exception {
    if (handler == null) {
      throw new AssertionError("nobody answers this call");
    }
    handler.handle(this);
    return this;
  }

  List<JsonNode> records() {
    return lines.stream()
        .filter(line -> line.has("record"))
        .map(line -> line.get("record"))
        .toList();
  }

  JsonNode end() {
    return lines.getLast().path("end");
  }

  public String file() {
    return file.toString(StandardCharsets.UTF_8);
  }

  @Override
  public Visitor visitor() {
    return visitor;
  }

  @Override
  public @Nullable String parameter(String name) {
    return parameters.get(name);
  }

  @Override
  public JsonNode body() {
    return body;
  }

  @Override
  public void answer(Object value) throws IOException {
    lines.add(JSON.readTree(JSON.writeValueAsBytes(value)));
  }

  @Override
  public Lines stream() {
    return new Lines() {
      @Override
      public void line(Object value) throws IOException {
        if (!open) {
          throw new IOException("the browser is gone");
        }
        answer(value);
        open = listens.test(lines.getLast());
      }

      @Override
      public boolean isOpen() {
        return open;
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public OutputStream download(String fileName, String type) {
    return file;
  }
}
