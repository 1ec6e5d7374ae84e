package io.millrace.simulation.operator;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.simulation.program.Options;
import io.millrace.simulation.program.Program;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The changes of the trash. Topics are restored beside the originals, and keep all their records.
final class TrashCommands {

  private TrashCommands() {}

  static List<Command> all() {
    Options topic = Options.parse("topic=TOPIC");
    return List.of(
        new Command(
            TrashOperations.RESTORE.name(),
            4,
            topic,
            call ->
                call.apply(
                    TrashOperations.RESTORE,
                    restore(
                        call.topic(),
                        call.topic() + Program.SharedTopic.RESTORED + call.step.id(),
                        List.of()))),
        new Command(
            TrashOperations.PURGE.name(),
            1,
            topic,
            call ->
                call.apply(
                    TrashOperations.PURGE,
                    new TrashOperations.Purge(call.topic(), TrashEntry.TOPIC, List.of()))));
  }

  private static TrashOperations.Restore restore(String entry, String target, List<String> accept) {
    return new TrashOperations.Restore(
        entry,
        TrashEntry.TOPIC,
        target,
        List.of(
            "retention.ms=-1",
            "retention.bytes=-1",
            "cleanup.policy=delete",
            "min.insync.replicas=1"),
        accept);
  }

  /// Restores every wanted entry of the shared topics that has not been restored yet.
  static void restoreAll(
      Program program,
      ClusterAccess site,
      Collection<String> existing,
      Predicate<TrashEntry> wanted,
      Set<String> undeleted,
      BiPredicate<TrashEntry, Errors> mayFail) {
    List<TrashEntry> entries = site.read(TrashOperations.LIST, new NoParameters()).entries();
    for (TrashEntry entry : entries.reversed()) {
      boolean keepsName =
          undeleted.contains(entry.name())
              && !existing.contains(entry.name())
              && entry.equals(lastDeletion(entries, entry.name()));
      String target = entry.name() + (keepsName ? "" : Program.SharedTopic.RESTORED + entry.id());
      if (!entry.isGroup()
          && wanted.test(entry)
          && !existing.contains(target)
          && program.owns(entry.name())) {
        try {
          site.apply(
              TrashOperations.RESTORE,
              "restore-" + site.nanos.getAsLong(),
              restore(entry.id(), target, List.of(Risk.Kind.LOSES_RECORDS.toString())));
        } catch (ApiException e) {
          if (!mayFail.test(entry, Errors.forException(e))) {
            throw e;
          }
          site.timeline.tell("operator", "cannot restore " + entry + ": " + e.getMessage());
        }
      }
    }
  }

  private static @Nullable TrashEntry lastDeletion(List<TrashEntry> newestFirst, String topic) {
    return newestFirst.stream()
        .filter(it -> it.name().equals(topic) && it.cause().equals("topic_deletion"))
        .findFirst()
        .orElse(null);
  }
}
