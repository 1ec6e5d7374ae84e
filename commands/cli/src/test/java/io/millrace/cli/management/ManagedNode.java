package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.admin.api.ApiJson;
import io.millrace.admin.change.ChangePlan;
import io.millrace.admin.change.ChangeRequest;
import io.millrace.admin.client.Futures;
import io.millrace.cli.CommandRun;
import io.millrace.config.NodeConfig;
import io.millrace.console.WebConsole;
import io.millrace.server.FormatOptions;
import io.millrace.server.Node;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;

/// A real node in this process, reached through the command line, the console and the metrics.
public final class ManagedNode implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// One shell word: plain characters, quoted text and escaped quotes.
  private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\\\\'|[^ '])+");

  final Admin admin;
  final int port;

  private final Path dir;
  private final Map<String, String> overrides;
  private final Node node;
  private final WebConsole console;
  private final WebConsole.Token token = WebConsole.Token.of(new KafkaPrincipal("User", "root"));
  private final HttpClient http = HttpClient.newHttpClient();

  public ManagedNode(Path dir) throws Exception {
    this(dir, Map.of());
  }

  ManagedNode(Path dir, Map<String, String> overrides) throws Exception {
    this.overrides = overrides;
    this.dir = dir;
    node =
        start(
            1,
            Map.of(
                "process.roles",
                "broker,controller",
                "listeners",
                "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "console.listener",
                "127.0.0.1:0",
                "metrics.listener",
                "127.0.0.1:0"));
    port = node.ports().get(new ListenerName("PLAINTEXT"));
    console = WebConsole.open(node.view(), () -> "test", token);
    admin = Admin.create(connection());
  }

  /// Starts broker 2. The caller closes it.
  Node addBroker() throws Exception {
    return start(
        2,
        Map.of(
            "process.roles",
            "broker",
            "listeners",
            "PLAINTEXT://127.0.0.1:0",
            "controller.quorum.bootstrap.servers",
            "127.0.0.1:" + node.ports().get(new ListenerName("CONTROLLER"))));
  }

  void awaitBrokers(int count) throws Exception {
    await(() -> admin.describeCluster().nodes().get().size() == count);
  }

  private Node start(int id, Map<String, String> role) throws Exception {
    Map<String, String> settings = new HashMap<>(role);
    settings.put("node.id", "" + id);
    settings.put("log.dirs", dir.resolve("node-" + id).toString());
    settings.put("controller.listener.names", "CONTROLLER");
    settings.put("offsets.topic.num.partitions", "1");
    settings.put("transaction.state.log.num.partitions", "1");
    settings.put("group.initial.rebalance.delay.ms", "0");
    settings.put("group.streams.initial.rebalance.delay.ms", "0");
    settings.put("group.streams.session.timeout.ms", "600000");
    settings.put("group.streams.max.session.timeout.ms", "600000");
    settings.put("authorizer.class.name", StandardAuthorizer.class.getName());
    settings.put("super.users", "User:ANONYMOUS;User:root");
    settings.putAll(overrides);
    var format = new FormatOptions(new Uuid(17, 1).toString(), null, false, Map.of(), null);
    Node started = Node.start(NodeConfig.parse(settings), format, List.of());
    assertThat(assertTimeoutPreemptively(TIMEOUT, () -> started.awaitReady())).isTrue();
    return started;
  }

  public Map<String, Object> connection() {
    return new HashMap<>(Map.of("bootstrap.servers", "127.0.0.1:" + port));
  }

  int port(String listener) {
    return node.ports().get(new ListenerName(listener));
  }

  MetadataImage image() {
    return node.view().image();
  }

  void createTopic(String name, int partitions) {
    Futures.get(admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1))).all());
  }

  void produce(String topic, int partition, int records, Duration age) {
    long timestamp = System.currentTimeMillis() - age.toMillis();
    try (var producer =
        new KafkaProducer<>(connection(), new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int i = 0; i < records; i++) {
        producer.send(new ProducerRecord<>(topic, partition, timestamp, null, new byte[10]));
      }
    }
  }

  void commit(String group, String topic, int partition, long offset) {
    Futures.get(
        admin
            .alterConsumerGroupOffsets(
                group, Map.of(new TopicPartition(topic, partition), new OffsetAndMetadata(offset)))
            .all());
  }

  /// Runs a command as a shell splits it, with `secret` or the output of `printf` as its input.
  CommandRun run(String command) {
    List<String> words =
        WORD.matcher(command)
            .results()
            .map(word -> word.group().replaceAll("'([^']*)'|\\\\(')", "$1$2"))
            .collect(Collectors.toCollection(ArrayList::new));
    String input = words.getFirst().equals("printf") ? words.get(2) : "secret";
    words.subList(0, words.indexOf("millrace") + 1).clear();
    words.addAll(
        words.contains("--") ? words.indexOf("--") : words.size(),
        List.of("-b", "127.0.0.1:" + port));
    return CommandRun.withInput(input + "\n", words.toArray(String[]::new));
  }

  JsonNode json(String command) throws IOException {
    CommandRun run = run(command + " --json");
    assertThat(run.out()).as(run.err()).isNotEmpty();
    return JSON.readTree(run.out());
  }

  JsonNode get(String call) throws Exception {
    return JSON.readTree(send(request("/api/" + call)));
  }

  /// The same through a second console, whose token belongs to this user.
  String getAs(String user, String call) throws Exception {
    var other = WebConsole.Token.of(new KafkaPrincipal("User", user));
    try (var own = WebConsole.open(node.view(), () -> "test", other)) {
      return send(
          request("")
              .uri(URI.create("http://127.0.0.1:" + own.port() + "/api/" + call))
              .setHeader("Authorization", "Bearer " + other.token()));
    }
  }

  /// @param fields of a JSON object, with backticks for quotes
  JsonNode plan(String fields) throws Exception {
    return post("plan", "{" + fields.replace('`', '"') + "}");
  }

  /// Presses the button of a plan.
  JsonNode apply(JsonNode plan) throws Exception {
    return post("do", plan.toString());
  }

  /// Plans a change through the management API.
  JsonNode plan(ChangeRequest change) throws Exception {
    StringJoiner query =
        new StringJoiner("&", "?", "")
            .add("action=" + change.action())
            .add("name=" + change.name());
    change
        .value()
        .forEach(it -> query.add("value=" + URLEncoder.encode(it, StandardCharsets.UTF_8)));
    change.unset().forEach(it -> query.add("unset=" + it));
    return JSON.readTree(send(request(ChangePlan.OPERATION.path() + query)));
  }

  JsonNode apply(ChangeRequest change) throws Exception {
    return JSON.readTree(
        send(
            request(ChangePlan.OPERATION.path() + "?id=" + Uuid.randomUuid())
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(ApiJson.write(change)))));
  }

  private JsonNode post(String call, String body) throws Exception {
    var request =
        request("/api/" + call)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body));
    return JSON.readTree(send(request).lines().toList().getLast());
  }

  String metrics() throws Exception {
    return send(request("/metrics"));
  }

  /// The samples of a metric that have this label value.
  LongSummaryStatistics metric(String name, String label) throws Exception {
    return metrics()
        .lines()
        .filter(line -> line.startsWith(name + "{") && line.contains("\"" + label + "\""))
        .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
        .summaryStatistics();
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + console.port() + path))
        .timeout(TIMEOUT)
        .header("X-Millrace", "1")
        .header("Authorization", "Bearer " + token.token());
  }

  private String send(HttpRequest.Builder request) throws Exception {
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
  }

  /// Repeats a condition that makes a request until it holds.
  static void await(Callable<Boolean> condition) throws Exception {
    long startNanos = System.nanoTime();
    while (!condition.call()) {
      assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isLessThan(TIMEOUT);
    }
  }

  @Override
  public void close() {
    http.close();
    admin.close();
    console.close();
    node.close();
  }
}
