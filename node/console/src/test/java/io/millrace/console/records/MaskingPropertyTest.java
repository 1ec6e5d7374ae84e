package io.millrace.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.admin.records.mask.Masks;
import io.millrace.config.ConsoleSettings;
import io.millrace.console.call.Routes;
import io.millrace.console.call.Visitor;
import io.millrace.console.keys.HotKeysCall;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Plants a secret in keys, values and headers of every format, and looks for it in every response.
class MaskingPropertyTest {

  private static final String SECRET = "s3cr3tqzjxkvw";
  private static final List<String> FORMS = List.of("", "json", "text", "hex", "avro", "protobuf");
  private static final Visitor USER =
      HandWrittenCall.visitor("bob", operation -> operation != AclOperation.ALL);

  @TempDir static Path dir;

  private static RunningNode node;
  private static TestRegistry registry;
  private static int records;

  @BeforeAll
  static void plant() throws Exception {
    registry = new TestRegistry();
    String avro =
        "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"%s\",\"type\":\"string\"}]}";
    registry.avro("/schemas/ids/1", avro.formatted("currency_code"));
    registry.avro("/schemas/ids/2", "\"string\"");
    registry.avro("/subjects/pay-value/versions/latest", avro.formatted("renamed"));
    String proto =
        "dependency: '%s.proto' message_type { name: 'M' field { name: 'pay' number: 1 type_name: '%s' } }";
    registry.protobuf("/schemas/ids/3", proto.formatted("google/type/money", ".google.type.Money"));
    registry.protobuf("/schemas/ids/4", proto.formatted("missing", ".Missing"));
    registry.protobuf(
        "/schemas/ids/5", proto.formatted("google/protobuf/any", ".google.protobuf.Any"));
    node = new RunningNode(dir);
    node.createTopic("pay", 1);
    node.createTopic("pay-hot", 2);
    try (Producer<byte[], byte[]> producer = node.producer(Map.of())) {
      for (String payload : payloads()) {
        var record = new ProducerRecord<>("pay", payload.getBytes(UTF_8), payload.getBytes(UTF_8));
        record
            .headers()
            .add(records++ % 2 == 0 ? "Authorization" : "AUTHORIZATION", SECRET.getBytes(UTF_8));
        record.headers().add("dead-letter-topic", SECRET.getBytes(UTF_8));
        producer.send(record).get();
      }
      producer
          .send(new ProducerRecord<>("pay-hot", SECRET.getBytes(UTF_8), new byte[300_000]))
          .get();
    }
  }

  /// All bytes are below 128, so strings can hold the binary formats too.
  private static List<String> payloads() {
    String avro = (char) (2 * SECRET.length()) + SECRET;
    String money = field(1, SECRET);
    List<String> payloads =
        new ArrayList<>(
            List.of(
                SECRET,
                "\"" + SECRET + "\"",
                "[\"" + SECRET + "\"]",
                avro,
                money,
                "\0\0\0\0\1" + avro,
                "\0\0\0\0\2" + avro,
                "\0\0\0\0\3\0" + field(1, money),
                "\0\0\0\0\3\0" + field(2, money),
                "\0\0\0\0\4\0" + field(1, money),
                "\0\0\0\0\5\0" + field(1, field(2, money)),
                "\0\0\0\0\7\0" + money));
    var random = new Random(1);
    for (int i = 0; i < 12; i++) {
      String name = random.nextBoolean() ? "currency_code" : "Currency_Code";
      String json = nest("{\"" + name + "\":" + nest("\"" + SECRET + "\"", random) + "}", random);
      payloads.add(
          switch (i % 4) {
            case 0 -> json.substring(0, json.length() - 1);
            case 1 -> "\0\0\0\0\7" + json;
            default -> json;
          });
    }
    return payloads;
  }

  private static String field(int number, String content) {
    return "" + (char) (8 * number + 2) + (char) content.length() + content;
  }

  private static String nest(String json, Random random) {
    return switch (random.nextInt(4)) {
      case 0 -> nest("{\"n\":1,\"inner\":" + json + "}", random);
      case 1 -> nest("{\"list\":[null," + json + "]}", random);
      case 2 -> new ObjectMapper().createObjectNode().put("embedded", json).toString();
      default -> json;
    };
  }

  @AfterAll
  static void stop() {
    node.close();
    registry.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"=hide", "=hash", ".*currency_code=hide", ".*currency_code=last4"})
  void noResponseContainsTheSecret(String rule) throws Exception {
    Routes routes =
        routes(
            "pay*:key%s,pay*:value%s,*:header.authorization=hide,*:header.dead-*=hash"
                .formatted(rule, rule));

    responses(routes)
        .forEach(
            (request, response) -> assertThat(response).as(request).doesNotContain(encodings()));
    assertThat(search(routes)).isEmpty();
  }

  @Test
  void withoutMasksEveryKindOfResponseContainsIt() throws Exception {
    Routes routes = routes("");

    responses(routes)
        .forEach(
            (request, response) -> assertThat(response).as(request).containsAnyOf(encodings()));
    assertThat(search(routes)).isNotEmpty();
  }

  /// As text, as hex, and as Base64 at each of the three alignments.
  private static String[] encodings() {
    List<String> all =
        new ArrayList<>(
            List.of(
                SECRET.substring(0, 6),
                HexFormat.ofDelimiter(" ").formatHex(SECRET.getBytes(UTF_8))));
    for (int i = 0; i < 3; i++) {
      all.add(Base64.getEncoder().encodeToString(SECRET.substring(i, i + 6).getBytes(UTF_8)));
    }
    return all.toArray(String[]::new);
  }

  private static Routes routes(String masks) {
    return HandWrittenCall.routes(
            node,
            Map.of(ConsoleSettings.MASKS, masks, ConsoleSettings.REGISTRY, registry.url()),
            new ArrayList<>())
        .get("topic/keys", new HotKeysCall(node, Masks.of(masks)));
  }

  private static String search(Routes routes) throws Exception {
    String query =
        String.join(
            " OR ",
            SECRET,
            "/s3cr.t/",
            "currency_code=" + SECRET,
            "pay.currency_code~^s3",
            "1=" + SECRET,
            "renamed=" + SECRET,
            "key:" + SECRET,
            "h:Authorization=" + SECRET);
    var found = new StringBuilder();
    for (String form : FORMS) {
      HandWrittenCall.by(USER, "topic", "pay", "as", form, "q", query)
          .answeredBy(routes.handler(true, "messages"))
          .records()
          .forEach(found::append);
    }
    return found.toString();
  }

  private static Map<String, String> responses(Routes routes) throws Exception {
    Map<String, String> all = new LinkedHashMap<>();
    for (String form : FORMS) {
      all.put("list " + form, get(routes, "messages", "topic", "pay", "as", form));
      for (String file : List.of("csv", "jsonl")) {
        all.put(
            file + " " + form,
            get(routes, "messages/export", "topic", "pay", "as", form, "form", file));
      }
    }
    for (int offset = 0; offset < records; offset++) {
      String at = "0." + offset;
      all.put(
          "record " + at,
          get(routes, "message", "topic", "pay", "at", at, "as", FORMS.get(offset % FORMS.size())));
      all.put("draft " + at, get(routes, "message", "topic", "pay", "at", at, "draft", "1"));
    }
    all.put(
        "send",
        plan(
            routes,
            "send",
            Map.of("topic", "pay", "key", "new", "from", Map.of("topic", "pay", "at", "0.0"))));
    all.put("send-back", plan(routes, "send-back", Map.of("from", "pay")));
    all.put("hot keys", get(routes, "topic/keys", "name", "pay-hot"));
    return all;
  }

  private static String get(Routes routes, String route, String... parameters) throws Exception {
    var call = HandWrittenCall.by(USER, parameters).answeredBy(routes.handler(true, route));
    return call.lines + call.file();
  }

  private static String plan(Routes routes, String kind, Map<String, ?> request) throws Exception {
    return routes.planner(kind).plan(USER, new ObjectMapper().valueToTree(request)).toString();
  }
}
