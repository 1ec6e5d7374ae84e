package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.admin.api.ApiJson;
import io.millrace.admin.change.Change;
import io.millrace.admin.change.Change.AddPartitions;
import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.change.Change.DeleteGroup;
import io.millrace.admin.change.Change.DeleteOffsets;
import io.millrace.admin.change.Change.DeleteTopic;
import io.millrace.admin.change.Change.ElectUnclean;
import io.millrace.admin.change.Change.Reassign;
import io.millrace.admin.change.Change.RemoveBroker;
import io.millrace.admin.change.Change.ResetOffsets;
import io.millrace.admin.change.Change.SetFeature;
import io.millrace.admin.change.Change.Trim;
import io.millrace.admin.change.ChangePlan;
import io.millrace.admin.change.ChangeRequest;
import io.millrace.admin.change.Resources;
import io.millrace.admin.change.ReviewClient;
import io.millrace.admin.client.Futures;
import io.millrace.admin.config.ConfigChange;
import io.millrace.admin.plan.Review;
import io.millrace.admin.topic.TopicDeletion;
import io.millrace.cli.CommandRun;
import io.millrace.config.builtin.Features;
import io.millrace.metadata.config.DeadLetterSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The command, the console, HTTP and Kafka's admin API give the same answer to each change.
class ReviewAgreementTest {
  private static final String PROTECTED = "change.consent.required=true";
  private static final AtomicInteger NAMES = new AtomicInteger();

  /// The result of a row that no consent permits.
  private static final String REFUSED = "refused";

  private enum FrontEnd {
    COMMAND,
    CONSOLE,
    HTTP,
    KAFKA
  }

  /// One change in the form of each front end.
  private record Forms(
      Change change, String command, String console, Function<Admin, KafkaFuture<?>> kafka) {}

  private static ManagedNode node;
  private static KafkaProducer<String, String> producer;

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    node = new ManagedNode(dir, Map.of("share.coordinator.state.topic.num.partitions", "1"));
    producer =
        new KafkaProducer<>(node.connection(), new StringSerializer(), new StringSerializer());
  }

  @AfterAll
  static void stop() {
    producer.close();
    node.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          delete                        |                              |                   | dead-letter topic
          delete                        | change.consent.required=true | loses-records     | Deletes 10 records
          trim                          |                              |                   | 6 unread records
          trim                          | change.consent.required=true | loses-records     | Deletes 10 records
          trim                          | cleanup.policy=compact       | refused           | includes delete
          trim                          | cleanup.policy=              |                   | 6 unread records
          retention.ms=7                |                              |                   | older than 7 ms
          retention.ms=7                | change.consent.required=true | loses-records     | 6 unread records
          retention.ms=-1               | change.consent.required=true |                   | "risks":[]
          change.consent.required=false | change.consent.required=true | weakens-guarantee | no longer require consent
          reset                         | change.consent.required=true | skips-records     | Skips up to 6 records
          delete-group                  |                              |                   | 1 committed offset
          delete-group                  | change.consent.required=true | loses-offsets     | 1 committed offset
          """)
  void allFrontEndsAgree(String action, String setting, String consent, String text)
      throws Exception {
    for (FrontEnd frontEnd : FrontEnd.values()) {
      String name = prepare(setting);
      Forms forms = forms(action, name);
      Object before = state(name);
      if (frontEnd == FrontEnd.COMMAND) {
        assertSameReview(forms, text);
      }
      if (consent != null) {
        assertThat(apply(frontEnd, forms, List.of()))
            .as("%s", frontEnd)
            .containsAnyOf("--accept " + consent, text, "PolicyViolation");
        assertThat(
                apply(
                    frontEnd,
                    forms,
                    List.of(consent.equals(REFUSED) ? "loses-records" : "unknown")))
            .as("%s", frontEnd)
            .isNotEmpty();
      }
      assertThat(state(name)).as("%s", frontEnd).isEqualTo(before);
      if (!REFUSED.equals(consent)) {
        assertThat(apply(frontEnd, forms, Stream.ofNullable(consent).toList()))
            .as("%s", frontEnd)
            .isEmpty();
        assertThat(state(name)).as("%s", frontEnd).isNotEqualTo(before);
      }
    }
  }

  @Test
  void theOffsetsTopicIsProtectedByDefault() throws Exception {
    String name = prepare(null);
    Object before = state(name);
    for (String action : List.of("delete", "cleanup.policy=delete")) {
      Forms forms = forms(action, "__consumer_offsets");
      assertSameReview(forms, "internal topic");
      for (FrontEnd frontEnd : FrontEnd.values()) {
        assertThat(apply(frontEnd, forms, List.of())).contains("--accept loses-offsets");
      }
    }
    assertThat(state(name)).isEqualTo(before);
  }

  @Test
  void aProtectedClusterStillServesConsumersAndStreams() throws Exception {
    String name = prepare(null);
    node.createTopic("app-repartition", 1);
    producer.send(new ProducerRecord<>("app-repartition", "v")).get();
    Map<String, Object> settings = node.connection();
    settings.put("group.id", name);
    succeeds("config set broker default " + PROTECTED);
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.commitSync(Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(5)));
      assertThat(apply(FrontEnd.KAFKA, forms("trim", "app-repartition"), List.of())).isEmpty();
      assertThat(apply(FrontEnd.KAFKA, forms("delete", name), List.of()))
          .contains("client.id=accept=loses-records");
      assertThat(node.run("millrace config unset broker default change.consent.required").err())
          .contains("--accept weakens-guarantee");
    } finally {
      succeeds("config unset broker default change.consent.required --accept weakens-guarantee");
    }
  }

  @Test
  void aToolWithItsOwnClientIdNeedsConsentForAReset() throws Exception {
    String name = prepare(PROTECTED);
    Map<String, Object> settings = node.connection();
    settings.putAll(Map.of("client.id", "billing", "group.id", name));
    try (Admin admin = Admin.create(settings);
        var consumer =
            new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      admin.describeConsumerGroups(List.of(name)).all().get();
      assertThatThrownBy(() -> Futures.get(forms("reset", name).kafka.apply(admin)))
          .isInstanceOf(PolicyViolationException.class);
      consumer.commitSync(Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(5)));
    }
  }

  @Test
  void theControllerListenerChecksConsentToo() throws Exception {
    Forms forms = forms("retention.ms=7", prepare(PROTECTED));
    try (Admin admin =
        Admin.create(Map.of("bootstrap.controllers", "127.0.0.1:" + node.port("CONTROLLER")))) {
      assertThatThrownBy(() -> Futures.get(forms.kafka.apply(admin)))
          .hasMessageContaining("--accept loses-records");
    }
  }

  @Test
  void aPlanIsReviewedAgainWhenItIsApplied() throws Exception {
    String name = prepare(null);
    Forms forms = forms("delete", name);
    JsonNode console = node.plan(forms.console);
    ChangeRequest planned =
        ApiJson.read(ChangePlan.class, node.plan(ChangeRequest.of(forms.change)).toString())
            .change();

    succeeds("config set topic " + name + " " + PROTECTED);
    assertThat(node.apply(console).toString()).contains("requires consent");

    succeeds(forms.command + " --accept loses-records");
    node.createTopic(name, 1);
    assertThat(node.apply(planned).toString()).contains("recreated");
  }

  @Test
  void thePlanOfARestoreHasTheOffsetsThatItsConsentAdds() throws Exception {
    String group = prepare(null);
    String recreated = prepare(null);
    node.commit(group, recreated, 0, 4);
    succeeds("group delete " + group);
    succeeds("topic delete " + recreated);
    node.createTopic(recreated, 1);

    CommandRun plan =
        node.run("millrace trash restore " + group + " --group --accept skips-records");

    assertThat(plan.out()).contains(group + "-0", recreated + "-0");
    assertThat(plan.err()).contains(recreated + " was deleted");
  }

  @Test
  void httpAppliesTheOtherActions() throws Exception {
    String name = prepare(null);
    var partition = new TopicPartition(name, 0);
    node.admin.alterShareGroupOffsets("jobs", Map.of(partition, 1L)).all().get();
    applies(new ResetOffsets("jobs", Map.of(partition, 3L)));
    assertSameReview(forms("delete", name), "7 unfinished jobs");

    applies(new DeleteOffsets("jobs", List.of(name)));
    applies(new DeleteOffsets(name, List.of(name)));
    assertThat(node.plan(ChangeRequest.of(new DeleteTopic(name))).toString())
        .doesNotContain("unfinished", "unread");

    applies(new AddPartitions(name, 2));
    applies(new Reassign(name, Map.of(1, List.of(1))));
    applies(new ElectUnclean(name, List.of(1)));
    applies(
        new Configure(
            Resources.group("workers-" + name), Map.of(), List.of(DeadLetterSettings.TOPIC)));
    applies(new Configure(Resources.broker(1), Map.of("message.max.bytes", "2000000"), List.of()));
    applies(new SetFeature("share.version", (short) 2));
    assertThat(node.apply(ChangeRequest.of(new RemoveBroker(9))).toString())
        .contains("not currently registered");
  }

  private static void applies(Change change) throws Exception {
    assertThat(node.apply(ChangeRequest.of(change)).path("error").asText())
        .as("%s", change)
        .isEmpty();
  }

  private static void succeeds(String command) {
    CommandRun run = node.run("millrace " + command);
    assertThat(run.status()).as(run.err()).isZero();
  }

  private static void assertSameReview(Forms forms, String text) throws Exception {
    JsonNode http = node.plan(ChangeRequest.of(forms.change)).path("review");
    Review review = review(http);
    assertThat(http.toString()).contains(text);
    assertThat(review(node.plan(forms.console).path("review"))).isEqualTo(review);
    String dryRun =
        "millrace " + forms.command + (forms.change instanceof Trim ? "" : " --dry-run");
    if (review.refusals().isEmpty()) {
      assertThat(review(node.json(dryRun).findValue("review"))).isEqualTo(review);
    } else {
      assertThat(node.run(dryRun).err()).contains(review.refusals());
    }
    // The local rules serve brokers without a trash.
    assertThat(new ReviewClient(node.admin, Features.reviewRules()).locally(forms.change))
        .usingRecursiveComparison()
        .withEqualsForType(TopicPartition::equals, TopicPartition.class)
        .ignoringFields("risks.detail", "risks.undo")
        .isEqualTo(review);
  }

  private static Review review(JsonNode json) {
    return ApiJson.read(Review.class, json.toString());
  }

  /// @return the error; empty if the change was applied
  private static String apply(FrontEnd frontEnd, Forms forms, List<String> accept)
      throws Exception {
    return switch (frontEnd) {
      case COMMAND -> {
        CommandRun run =
            node.run(
                "millrace "
                    + forms.command
                    + " --execute"
                    + (accept.isEmpty() ? "" : " --accept " + accept.getFirst()));
        yield run.status() == 0 ? "" : run.err();
      }
      case CONSOLE -> {
        var plan = (ObjectNode) node.plan(forms.console);
        accept.forEach(plan.putArray("accept")::add);
        yield node.apply(plan).path("error").asText();
      }
      case HTTP ->
          node.apply(ChangeRequest.of(forms.change).accepting(accept)).path("error").asText();
      case KAFKA -> {
        Map<String, Object> settings = node.connection();
        accept.forEach(risk -> settings.put("client.id", "accept=" + risk));
        try (Admin admin = Admin.create(settings)) {
          Futures.get(forms.kafka.apply(admin));
          yield "";
        } catch (PolicyViolationException e) {
          yield e.toString();
        }
      }
    };
  }

  private static Forms forms(String action, String name) {
    var partition = new TopicPartition(name, 0);
    return switch (action) {
      case "delete" ->
          new Forms(
              new DeleteTopic(name),
              "topic delete " + name,
              "`kind`:`delete-topic`,`name`:`" + name + "`",
              admin -> admin.deleteTopics(List.of(name)).all());
      case "trim" ->
          new Forms(
              new Trim(name, Map.of(0, -1L)),
              "topic trim -o -1 " + name,
              "`kind`:`empty-topic`,`name`:`" + name + "`",
              admin ->
                  admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(-1))).all());
      case "reset" ->
          new Forms(
              new ResetOffsets(name, Map.of(partition, 10L)),
              "group reset-offsets --to-latest " + name,
              "`kind`:`reset-group`,`to`:`end`,`group`:`" + name + "`",
              admin ->
                  admin
                      .alterConsumerGroupOffsets(name, Map.of(partition, new OffsetAndMetadata(10)))
                      .all());
      case "delete-group" ->
          new Forms(
              new DeleteGroup(name),
              "group delete " + name,
              "`kind`:`delete-group`,`group`:`" + name + "`",
              admin -> admin.deleteConsumerGroups(List.of(name)).all());
      default -> {
        String[] pair = action.split("=", 2);
        yield new Forms(
            new Configure(Resources.topic(name), Map.of(pair[0], pair[1]), List.of()),
            "config set topic " + name + " " + action,
            "`kind`:`set`,`topic`:`%s`,`key`:`%s`,`value`:`%s`".formatted(name, pair[0], pair[1]),
            admin ->
                admin
                    .incrementalAlterConfigs(
                        Map.of(
                            Resources.topic(name),
                            List.of(ConfigChange.operation(pair[0], pair[1]))))
                    .all());
      }
    };
  }

  /// A dead-letter topic with ten records, of which the group of the same name has read four.
  private static String prepare(String setting) throws Exception {
    String name = "dlq." + NAMES.incrementAndGet();
    node.createTopic(name, 1);
    for (int i = 0; i < 10; i++) {
      var _ = producer.send(new ProducerRecord<>(name, "k", "v"));
    }
    producer.flush();
    node.commit(name, name, 0, 4);
    applies(
        new Configure(
            Resources.group("workers-" + name), Map.of(DeadLetterSettings.TOPIC, name), List.of()));
    if (setting != null) {
      applies(forms(setting, name).change);
    }
    return name;
  }

  private static Object state(String name) throws Exception {
    return node.image().topics().getTopic(name) == null
        ? "deleted"
        : List.of(
            node.image().configs().configMapForResource(Resources.topic(name)),
            TopicDeletion.read(node.admin, name),
            node.admin.listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata().get());
  }
}
