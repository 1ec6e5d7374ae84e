package io.millrace.acceptance.year;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Ledger;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.year.Runbook.Victim;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// Changes that remove records or offsets by mistake, and their undo.
final class Mistakes {
  /// The topics that the group reads, and that keep all their records.
  private static final List<String> LOGS = List.of(Applications.ORDERS, Applications.EVENTS);

  private Mistakes() {}

  static void deleteTopics(Site site, Runbook runbook) throws IOException {
    String first = site.pick(Applications.TOPICS);
    List<String> topics =
        Applications.TOPICS.stream()
            .filter(it -> it.equals(first) || site.random.nextBoolean())
            .toList();
    var settings = topics.stream().map(it -> settings(site, it)).toList();
    withConsent(site, "loses-records", "topic delete " + String.join(" ", topics));
    topics.forEach(it -> awaitEntry(site, it, "topic_deletion"));
    // Share groups repeat jobs that were finished out of order, and the offsets of a group with
    // members stay in the trash.
    site.ledger.forgetConsumed(topics);
    maybeDelayUndo(site, List.of(Operation.CRASH, Operation.POWER_CUT));
    for (String topic : topics) {
      restoreDeleted(site, runbook, topic);
    }
    assertThat(topics.stream().map(it -> settings(site, it))).containsExactlyElementsOf(settings);
  }

  private static Map<String, String> settings(Site site, String topic) {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    var admin = site.primary.administrator().admin();
    return Wait.until(
        "the settings of " + topic,
        () ->
            Clients.get(admin.describeConfigs(List.of(resource)).all())
                .get(resource)
                .entries()
                .stream()
                .filter(it -> it.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .filter(it -> !it.name().contains("throttled"))
                .collect(toMap(ConfigEntry::name, ConfigEntry::value)),
        _ -> true);
  }

  /// One time in three, one of these operations happens before the mistake is noticed.
  private static void maybeDelayUndo(Site site, List<Operation> choices) throws IOException {
    if (site.random.nextInt(3) == 0) {
      Operation operation = site.pick(choices.stream().filter(it -> it.isPossible(site)).toList());
      site.log("--- %s, before the undo", operation);
      operation.run(site);
      site.primary.awaitHealthy();
    }
  }

  /// The entry must leave the trash, unless the plan says that it stays.
  private static void restoreDeleted(Site site, Runbook runbook, String topic) throws IOException {
    runbook.with("orders", topic).run("trash list");
    int entries = entries(site, topic, "topic_deletion").size();
    String risks = site.primary.attempt("trash restore %s", topic).err();
    Victim victim = runbook.maybeInterrupt("trash restore");
    if (victim == Victim.NONE) {
      risks += runbook.attempt("trash restore").expectSuccess().err();
    } else {
      // The repetition is refused if the brokers continue with the first attempt.
      Wait.until(
          "the restore is complete",
          () ->
              runbook.attempt("trash restore").exitCode() == 0
                  || runbook.attempt("topic describe").exitCode() == 0);
    }
    Wait.until(
        "the topic is back", () -> runbook.attempt("topic describe"), it -> it.exitCode() == 0);
    if (victim != Victim.NODE && !risks.contains(" stays")) {
      Wait.until(
          "the entry leaves the trash",
          () -> entries(site, topic, "topic_deletion"),
          it -> it.size() < entries);
    }
    Links.replaceFailedMirror(site, topic);
  }

  static void trim(Site site, Runbook runbook) throws IOException {
    String topic = site.pick(LOGS);
    Links.awaitMirrored(site);
    var starts = site.primary.offsets(List.of(topic), OffsetSpec.earliest());
    var first = new TopicPartition(topic, 0);
    long end = site.primary.offsets(List.of(topic), OffsetSpec.latest()).get(first);
    long offset = (starts.get(first) + end + 1) / 2;
    withConsent(
        site, "loses-records", "topic trim %s:0 --to-offset %s --execute".formatted(topic, offset));
    restoreAsCopy(site, runbook, topic, "trim");
    site.ledger.release(topic, it -> it.partition() == 0 && it.offset() < offset);
  }

  static void shortenRetention(Site site, Runbook runbook) throws IOException {
    String topic = site.pick(LOGS);
    withConsent(site, "loses-records", "config set topic " + topic + " retention.ms=7");
    awaitEntry(site, topic, "retention");
    runbook.with("orders", topic).run("config set");
    restoreAsCopy(site, runbook, topic, "retention");
    site.ledger.release(topic, isRemoved(site, topic));
    Links.acknowledgeGaps(site);
  }

  static void compact(Site site, Runbook runbook) throws IOException {
    String topic = site.pick(LOGS);
    site.primary.run("config set topic %s segment.ms=5000", topic);
    withConsent(site, "loses-records", "config set topic " + topic + " cleanup.policy=compact");
    site.onceCompacted.add(topic);
    boolean tiered = Setup.tieredTopics(site).contains(topic);
    if (tiered) {
      // Its compaction must wait, so the audit requires all records in the topic itself.
      var ends = site.primary.offsets(List.of(topic), OffsetSpec.latest());
      Disasters.awaitOffloaded(site.primary, List.of(topic), ends);
    } else {
      awaitEntry(site, topic, "compaction");
    }
    site.primary.run("config set topic %s cleanup.policy=delete --accept loses-records", topic);
    if (!tiered) {
      var restored = restoreAsCopy(site, runbook, topic, "compaction");
      site.ledger.release(topic, it -> restored.stream().anyMatch(it::isSupersededBy));
    }
  }

  static void resetOffsets(Site site, Runbook runbook) throws IOException {
    String mistake =
        site.pick(List.of("group delete %s", "group reset-offsets %s --to-earliest"))
            .formatted(Audit.IDLE_GROUP);
    withConsent(site, "loses-offsets", mistake);
    maybeDelayUndo(site, List.of(Operation.CRASH, Operation.POWER_CUT, Operation.NEW_BROKER));
    runbook.with("billing", Audit.IDLE_GROUP);
    if (runbook.maybeInterrupt("trash restore billing") != Victim.NONE) {
      // The repetition is refused if the first attempt was completed. The audit checks the offsets.
      runbook.attempt("trash restore billing");
    } else {
      runbook.run("trash restore billing");
    }
  }

  /// The command must be refused without consent.
  private static void withConsent(Site site, String risk, String command) {
    Program.Ended refused = site.primary.attempt("%s", command);
    assertThat(refused.exitCode()).as("the exit status without consent").isOne();
    assertThat(refused.err()).contains(risk);
    site.primary.run("%s --accept %s", command, risk);
  }

  /// Restores the removed records as a second topic, which later audits read too.
  ///
  /// @return the records of that topic
  private static List<Ledger.Entry> restoreAsCopy(
      Site site, Runbook runbook, String topic, String cause) throws IOException {
    String copy = topic + "-restored";
    if (site.otherTopics.contains(copy)) {
      assertThat(runbook.with("orders", topic).attempt("trash restore").exitCode())
          .as("the exit status if the name is in use")
          .isNotZero();
      erase(site, copy);
    }
    awaitEntry(site, topic, cause);
    // The trash of a tiered topic needs a leader that has its entry.
    boolean tiered = Setup.tieredTopics(site).contains(topic);
    maybeDelayUndo(
        site,
        tiered
            ? List.of(Operation.CRASH, Operation.POWER_CUT)
            : List.of(
                Operation.CRASH, Operation.POWER_CUT, Operation.DEAD_DISK, Operation.NEW_BROKER));
    // Local retention may have removed the records after its entry, so that the copy ends early.
    site.ledger.required(topic).stream()
        .filter(tiered ? isRemoved(site, topic) : _ -> true)
        .forEach(it -> site.ledger.require(copy, it));
    restoreRemoved(site, runbook.with("orders", topic), topic);
    site.otherTopics.add(copy);
    // An entry that stays would be taken for that of the next mistake. There may be none.
    site.primary.attempt("trash purge %s --execute --accept loses-records", topic);
    var restored = Audit.read(site.primary, site.applicationClients(), List.of(copy)).get(copy);
    runbook.run("topic describe");
    site.ledger.compare(copy, restored, false);
    // Replicas compact independently, so each may have other superseded records.
    restored.stream()
        .filter(it ->
            !site.onceCompacted.contains(topic) || restored.stream().noneMatch(it::isSupersededBy))
        .forEach(it -> site.ledger.require(copy, it));
    var offsets = Audit.committed(site.primary);
    site.committed.forEach((partition, offset) -> {
      if (partition.topic().equals(topic) && !tiered) {
        assertThat(offsets).containsEntry(new TopicPartition(copy, partition.partition()), offset);
      }
    });
    return restored;
  }

  private static void restoreRemoved(Site site, Runbook runbook, String topic) {
    boolean interrupted = runbook.maybeInterrupt("trash restore") != Victim.NONE;
    Program.Ended restore = runbook.attempt("trash restore");
    if (site.onceCompacted.contains(topic) && restore.err().contains("known to be complete")) {
      // A new or restarted replica cannot tell whether another one has the records of its gaps.
      // The ledger still requires all records.
      restore = runbook.attempt("trash restore", "--accept", "loses-records");
    }
    if (interrupted && restore.exitCode() != 0) {
      // The repetition is refused if the brokers continue with the first attempt.
      Wait.until("the copy exists", () -> runbook.attempt("topic describe").exitCode() == 0);
    } else {
      restore.expectSuccess();
    }
  }

  /// Whether a record is below the present start of its partition.
  private static Predicate<Ledger.Entry> isRemoved(Site site, String topic) {
    var starts = site.primary.offsets(List.of(topic), OffsetSpec.earliest());
    return it -> it.offset() < starts.get(new TopicPartition(topic, it.partition()));
  }

  /// Deletes a topic on purpose, and waits until no broker has a folder of it.
  static void erase(Site site, String topic) {
    site.primary.run("topic delete %s --accept loses-records", topic);
    site.otherTopics.remove(topic);
    site.ledger.release(topic, _ -> true);
    awaitEntry(site, topic, "topic_deletion");
    new Runbook(site, "operate/trash.md#Trash")
        .with("orders", topic)
        .run("trash purge", "--accept", "loses-records");
    Wait.until(
        "the folders of " + topic + " are deleted",
        () ->
            site.primary.brokers().stream()
                .flatMap(Host::folders)
                .filter(it -> it.getFileName().toString().startsWith(topic + "-"))
                .toList(),
        List::isEmpty);
  }

  private static void awaitEntry(Site site, String topic, String cause) {
    Wait.until("the trash has the " + cause, () -> !entries(site, topic, cause).isEmpty());
  }

  /// The ids of the trash's entries.
  static List<String> entries(Site site, String topic, String cause) throws IOException {
    return site.primary
        .json("trash list")
        .path("entries")
        .valueStream()
        .filter(it -> it.path("name").asText().equals(topic))
        .filter(it -> it.path("cause").asText().equals(cause))
        .map(it -> it.path("id").asText())
        .toList();
  }
}
