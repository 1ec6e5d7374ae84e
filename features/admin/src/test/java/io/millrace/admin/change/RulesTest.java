package io.millrace.admin.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.change.Change.DeleteGroup;
import io.millrace.admin.plan.Review;
import io.millrace.metadata.config.AddedTopicSettings;
import io.millrace.metadata.config.DeadLetterSettings;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RulesTest {

  private static final Rules RULES =
      Rules.with(List.of(new TieringRules(), new LinkRules(), new QueueRules()));
  private static final String CONSENT = AddedTopicSettings.CONSENT_REQUIRED;
  private static final ConfigResource TOPIC = Resources.topic("t");
  private static final Usage IDLE = new Usage(Map.of(), Map.of(), true, List.of());

  private final FakeFacts facts = new FakeFacts();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          delete-topic t.diverged                               | loses-records     | only copy of 5 records
          delete-topic mirror                                   | loses-records     | A failover lacks
          delete-topic tiered                                   | loses-records     | in tiered storage
          trim primary 0=5                                      | loses-records     | loses the same records
          reset-offsets g mirror-0=5                            | skips-records     | reset it there
          elect-unclean t 0                                     | loses-records     | new leader lacks
          configure-topic t unclean.leader.election.enable=TRUE | loses-records     | can become the leader
          configure-topic t min.insync.replicas=1               | weakens-guarantee | fewer copies
          configure-topic t write.caching=true                  | weakens-guarantee | power failure
          configure-broker default write.caching=true           | weakens-guarantee | power failure
          configure-topic t trash.enable=false                  | weakens-guarantee | no longer keeps
          configure-topic tiered remote.storage.enable=false    | loses-records     | cannot be undone
          configure-topic tiered remote.log.copy.disable=true   | weakens-guarantee | Uploads
          configure-broker default log.cleanup.policy=compact   | loses-records     | last record
          reassign t 0=1,2                                      | weakens-guarantee | fewer replicas
          reassign t 0=1                                        | weakens-guarantee | fewer than 2 copies
          reassign t 0=1,2,4                                    | weakens-guarantee | fewer regions
          reassign t 0=1,2,3,4                                  | weakens-guarantee | no eligible leader
          remove-broker 3                                       | weakens-guarantee | broker drain 3
          set-feature share.version 1                           | weakens-guarantee | above level 1
          """)
  void aRiskToNamedDataRequiresConsentOnlyIfProtected(String words, String kind, String text) {
    facts.hasLeader = false;
    facts.settings.put(
        Resources.topic("tiered"),
        Map.of("remote.storage.enable", "true", "remote.log.delete.on.disable", "true"));
    assertThat(review(words).toString()).contains(text);
    assertThat(review(words).requiredConsent()).isEmpty();

    facts.settings.put(Resources.CLUSTER, Map.of(CONSENT, "true"));
    assertThat(review(words).requiredConsent()).containsExactly(kind);
    assertThat(RULES.review(parse(words), facts, Usage.UNKNOWN).requiredConsent()).contains(kind);
    assertThat(ChangeRequest.of(parse(words)).parse()).isEqualTo(parse(words));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "reassign t 0=4,2,3",
        "elect-unclean t 0",
        "add-partitions t 1",
        "remove-broker 4",
        "reset-offsets new t-0=5",
        "configure-topic t retention.ms=soon"
      })
  void harmlessChangesHaveNoRisk(String words) {
    assertThat(review(words)).isEqualTo(Review.SAFE);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "erase t",
        "delete-topic t 0",
        "trim t 0",
        "trim t 0=-2",
        "trim t 0=1 0=2",
        "reset-offsets g t=1",
        "set-feature f 70000"
      })
  void invalidRequestsAreRejected(String words) {
    assertThatThrownBy(() -> parse(words)).isInstanceOf(InvalidRequestException.class);
  }

  @Test
  void aTopicIsProtectedFromIndirectChanges() {
    String lowerDefault = "configure-broker default log.retention.ms=7";
    facts.settings.put(TOPIC, Map.of(CONSENT, "true"));
    var append =
        new AlterConfigOp(
            new ConfigEntry("cleanup.policy", "compact"), AlterConfigOp.OpType.APPEND);
    assertThat(review(lowerDefault).requiredConsent()).containsExactly("loses-records");
    assertThat(
            RULES
                .review(SettingChange.resolve(TOPIC, List.of(append), facts), facts, IDLE)
                .requiredConsent())
        .containsExactly("loses-records");
    assertThat(RULES.review(new DeleteGroup("g"), facts, Usage.UNKNOWN).requiredConsent())
        .containsExactly("loses-offsets");

    facts.settings.put(TOPIC, Map.of(CONSENT, "true", "retention.ms", "-1"));
    assertThat(review(lowerDefault).requiredConsent()).isEmpty();
    assertThat(
            RULES
                .review(Configure.replacing(TOPIC, Map.of(), facts), facts, IDLE)
                .requiredConsent())
        .containsExactly("loses-records", "weakens-guarantee");
  }

  /// A change without a value unsets its key.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # defaults                    | topic                               | resource | change                         | weakens
          write.caching=true            | write.caching=false                 | topic    | write.caching                  | true
          write.caching=true            |                                     | topic    | write.caching=true             | false
                                        | write.caching=true                  | topic    | write.caching                  | false
                                        | flush.messages=1                    | topic    | write.caching=true             | false
                                        | flush.messages=1                    | topic    | flush.messages                 | false
                                        | flush.ms=100                        | topic    | flush.ms=200                   | false
          write.caching=true            | flush.messages=1                    | topic    | flush.messages                 | true
          write.caching=true            | flush.ms=100                        | topic    | flush.ms=200                   | true
          write.caching=true            | flush.ms=100 flush.messages=1       | topic    | flush.ms=200                   | false
          log.flush.interval.messages=1 |                                     | default  | log.flush.interval.messages    | false
          log.flush.interval.messages=1 | write.caching=true                  | default  | log.flush.interval.messages    | true
          log.flush.interval.messages=1 |                                     | default  | write.caching=true             | false
          log.flush.interval.messages=1 | flush.messages=9                    | default  | write.caching=true             | true
          """)
  void onlyAChangeThatLeavesRecordsUnsyncedWeakensDurability(
      String defaults, String own, String resource, String change, boolean weakens) {
    facts.settings.put(Resources.CLUSTER, settings(defaults));
    facts.settings.put(TOPIC, settings(own + " " + CONSENT + "=true"));
    var configure =
        new Configure(
            resource.equals("topic") ? TOPIC : Resources.CLUSTER,
            settings(change),
            change.contains("=") ? List.of() : List.of(change));

    assertThat(RULES.review(configure, facts, IDLE).requiredConsent())
        .hasSize(weakens ? 1 : 0)
        .allMatch("weakens-guarantee"::equals);
  }

  @Test
  void flushSettingsStillMatterWhileABrokerDoesNotSyncByDefault() {
    facts.settings.put(TOPIC, Map.of("flush.messages", "1"));
    facts.allBrokersSync = false;

    assertThat(review("configure-topic t flush.messages=2").toString()).contains("power failure");
  }

  private static Map<String, String> settings(String words) {
    return Stream.of(String.valueOf(words).split(" "))
        .map(word -> word.split("=", 2))
        .filter(parts -> parts.length == 2)
        .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
  }

  @Test
  void deadLettersThatTheCallerDidNotNameRequireConsent() {
    facts.deadLetterTopics.put("g", "dlq.g");
    facts.settings.put(Resources.group("g"), Map.of(DeadLetterSettings.TOPIC, "dlq.g"));
    Change unset = parse("configure-group g " + DeadLetterSettings.TOPIC + "=");

    assertThat(review("set-feature share.version 1").requiredConsent())
        .containsExactly("skips-records");
    assertThat(RULES.review(unset, facts, IDLE).requiredConsent()).isEmpty();
    assertThat(RULES.review(unset, facts, Usage.UNKNOWN).requiredConsent())
        .containsExactly("skips-records");
    facts.featureLevel = 1;
    assertThat(review("configure-group h " + DeadLetterSettings.TOPIC + "=dlq.h").toString())
        .contains("without dead letters");
  }

  @Test
  void endingTheOrderByKeyWeakensAGuarantee() {
    assertThat(review("configure-group g share.order=key").risks()).isEmpty();
    assertThat(review("configure-group g share.order=none").risks()).isEmpty();
    facts.settings.put(Resources.group("g"), Map.of("share.order", "key"));

    assertThat(review("configure-group g share.order=none").toString()).contains("in any order");
    assertThat(review("configure-group g share.retry.schedule=1s").risks()).isEmpty();
  }

  @Test
  void deadLettersWithoutPayloadAreARisk() {
    String enable = "configure-group g " + DeadLetterSettings.TOPIC + "=t";

    assertThat(review(enable).toString()).contains("cannot be sent back");
    assertThat(review(enable).requiredConsent()).isEmpty();
    assertThat(review(enable + " " + DeadLetterSettings.COPY_RECORD + "=true").risks()).isEmpty();
    facts.deadLetterTopics.put("g", "t");
    facts.settings.put(TOPIC, Map.of("max.message.bytes", "2000"));
    assertThat(review("configure-topic t max.message.bytes=1000").toString())
        .contains("lack the job's key");
  }

  @Test
  void anUndoIsOfferedOnlyIfTheTrashKeepsTheRecords() {
    assertThat(review("delete-topic t").risks().getFirst().undo())
        .matches("millrace trash restore t@[0-9a-f]{12} --execute");
    assertThat(review("configure-topic t retention.ms=7 trash.enable=false").risks())
        .allMatch(it -> it.undo() == null);
    facts.trashRetentionMs = 0;
    assertThat(review("delete-topic t").risks().getFirst().detail()).endsWith("cannot be undone.");
  }

  @Test
  void anInternalTopicKeepsItsPartitionsBeforeItsCreationIsReplayed() {
    facts.topicsExist = false;

    assertThat(review("add-partitions __share_group_state 99").refusals()).isNotEmpty();
    assertThat(review("add-partitions __consumer_offsets 99").requiredConsent()).isNotEmpty();
    assertThat(review("add-partitions t 99").requiredConsent()).isEmpty();
  }

  private Review review(String words) {
    return RULES.review(parse(words), facts, IDLE);
  }

  private static Change parse(String text) {
    List<String> words = List.of(text.split(" "));
    return new ChangeRequest(
            words.get(0), words.get(1), words.subList(2, words.size()), List.of(), null, List.of())
        .parse();
  }
}
