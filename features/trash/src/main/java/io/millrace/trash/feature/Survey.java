package io.millrace.trash.feature;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.RequestParser;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.admin.trash.UndoReference;
import io.millrace.admin.trash.UndoReference.Part;
import io.millrace.spi.management.OperationContext;
import io.millrace.trash.LogExtent;
import io.millrace.trash.TopicPolicy;
import io.millrace.trash.TrashCause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.jspecify.annotations.Nullable;

/// The entries of the cluster's trash, derived from the reports of its brokers.
record Survey(ClusterReport<LocalTrash.Report> reports, long retentionMs) {

  static Part partOf(TrashCause cause) {
    return switch (cause) {
      case TRIM, RETENTION, COMPACTION -> Part.HEAD;
      case CORRUPTION, UNCLEAN_ELECTION, CONFLICT, REMOTE_CONFLICT -> Part.TAIL;
      case TOPIC_DELETION, MISSED_DELETION, STAGED -> Part.WHOLE;
    };
  }

  /// An entry with its sources.
  ///
  /// @param topicId empty for a group
  record Found(
      TrashEntry entry,
      Part part,
      String topicId,
      TopicPolicy.Definition topic,
      List<LogCopy> copies,
      List<SavedOffsets> saved) {
    boolean hasReference(String reference) {
      return UndoReference.matches(reference, entry, topicId, part);
    }

    /// When the first broker removed records. Only for an entry with copies.
    long beginMs() {
      return copies.getFirst().createdMs();
    }

    List<String> itemsOf(int broker) {
      return Stream.concat(
              copies.stream()
                  .filter(copy -> copy.broker() == broker)
                  .map(copy -> Objects.requireNonNull(copy.item())),
              saved.stream().map(SavedOffsets::id))
          .toList();
    }
  }

  <T> Stream<T> all(Function<LocalTrash.Report, List<T>> list) {
    return reports.brokers().values().stream().flatMap(report -> list.apply(report).stream());
  }

  /// One copy of each entry of group offsets.
  Stream<SavedOffsets> saved() {
    Map<String, SavedOffsets> byId = new LinkedHashMap<>();
    all(LocalTrash.Report::saved)
        .forEach(it ->
            byId.merge(
                it.id(),
                it,
                BinaryOperator.maxBy(Comparator.comparingInt(SavedOffsets::revision))));
    return byId.values().stream();
  }

  /// The newest first.
  List<Found> entries() {
    Map<String, List<SavedOffsets>> ofTopics =
        saved()
            .filter(it -> it.cause() == SavedOffsets.Cause.TOPIC_DELETION)
            .collect(Collectors.groupingBy(SavedOffsets::subject));
    Map<String, Found> byId = new TreeMap<>();
    Consumer<Found> add = found -> byId.put(found.entry.id(), found);
    // Without local copies, a tiered topic still has its remote segments.
    all(LocalTrash.Report::deleted)
        .filter(it -> it.definition().isTiered())
        .forEach(it ->
            add.accept(
                new Found(
                    new TrashEntry(
                        UndoReference.digest(it.id()),
                        TrashEntry.TOPIC,
                        it.name(),
                        label(TrashCause.TOPIC_DELETION),
                        it.deletedMs(),
                        it.deletedMs() + retentionMs,
                        0,
                        List.of()),
                    Part.WHOLE,
                    it.id(),
                    it.definition(),
                    List.of(),
                    ofTopics.getOrDefault(it.id(), List.of()))));
    all(LocalTrash.Report::copies)
        .filter(copy -> copy.item() != null)
        .sorted(Comparator.comparingLong(LogCopy::createdMs))
        .collect(
            Collectors.groupingBy(
                copy -> copy.topicId() + copy.partition().topic() + partOf(copy.cause())))
        .values()
        .stream()
        .flatMap(copies -> events(copies).stream())
        .forEach(copies -> add.accept(ofCopies(copies, ofTopics)));
    saved()
        .filter(it -> it.cause() != SavedOffsets.Cause.TOPIC_DELETION)
        .map(this::ofGroup)
        .forEach(add);
    return byId.values().stream()
        .sorted(Comparator.comparingLong(found -> -found.entry.removedMs()))
        .toList();
  }

  /// Splits a topic's copies, oldest first, wherever a partition has lost records a second time.
  private static List<List<LogCopy>> events(List<LogCopy> copies) {
    List<List<LogCopy>> events = new ArrayList<>();
    Map<TopicPartition, List<LogCopy>> seen = new HashMap<>();
    for (LogCopy copy : copies) {
      List<LogCopy> earlier = seen.getOrDefault(copy.partition(), List.of());
      if (events.isEmpty() || isLaterRemoval(copy, earlier)) {
        events.add(new ArrayList<>());
        seen.clear();
      }
      events.getLast().add(copy);
      seen.computeIfAbsent(copy.partition(), _ -> new ArrayList<>()).add(copy);
    }
    return events;
  }

  /// @param earlier the copies of the same partition in the latest entry
  private static boolean isLaterRemoval(LogCopy copy, List<LogCopy> earlier) {
    Part part = partOf(copy.cause());
    if (part == Part.WHOLE || earlier.isEmpty()) {
      return false;
    }
    if (earlier.stream().anyMatch(it -> it.broker() == copy.broker())) {
      return true;
    }
    LogExtent extent = copy.extent();
    if (part == Part.TAIL) {
      return earlier.stream()
          .anyMatch(it -> it.extent().start() != extent.start() || !it.agreesWith(copy));
    }
    // The replicas have moved in between, so no copy has the records of both removals.
    return earlier.stream()
        .allMatch(it -> it.extent().end() < extent.committed() && !copy.covers(it));
  }

  private Found ofCopies(List<LogCopy> copies, Map<String, List<SavedOffsets>> ofTopics) {
    LogCopy first = copies.getFirst();
    Part part = partOf(first.cause());
    long removedMs = copies.stream().mapToLong(LogCopy::removedMs).max().orElseThrow();
    SortedMap<Integer, Risk.Range> ranges = new TreeMap<>();
    for (LogCopy copy : copies) {
      ranges.merge(
          copy.partition().partition(),
          new Risk.Range(
              copy.partition(),
              copy.extent().start(),
              part == Part.HEAD ? copy.extent().committed() : copy.extent().end()),
          (one, other) ->
              new Risk.Range(
                  one.partition(),
                  Math.min(one.from(), other.from()),
                  Math.max(one.to(), other.to())));
    }
    Long expiresMs =
        copies.stream()
            .filter(copy -> !copy.cause().isPinned())
            .map(copy -> copy.removedMs() + retentionMs)
            .min(Long::compare)
            .orElse(null);
    var entry =
        new TrashEntry(
            UndoReference.digest(
                part == Part.WHOLE ? first.topicId() : String.valueOf(first.item())),
            TrashEntry.TOPIC,
            first.partition().topic(),
            label(first.corruption() ? TrashCause.CORRUPTION : first.cause()),
            removedMs,
            expiresMs,
            copies.stream().mapToLong(LogCopy::bytes).sum(),
            List.copyOf(ranges.values()));
    return new Found(
        entry,
        part,
        first.topicId(),
        first.topic(),
        copies,
        part == Part.WHOLE ? ofTopics.getOrDefault(first.topicId(), List.of()) : List.of());
  }

  private Found ofGroup(SavedOffsets saved) {
    var entry =
        new TrashEntry(
            saved.id(),
            TrashEntry.GROUP,
            saved.subject(),
            label(saved.cause()),
            saved.timeMs(),
            saved.timeMs() + retentionMs,
            0,
            saved.offsets().stream()
                .sorted(
                    Comparator.comparing((SavedOffsets.Offset it) -> it.partition().topic())
                        .thenComparingInt(it -> it.partition().partition()))
                .map(it -> new Risk.Range(it.partition(), it.offset(), it.offset()))
                .toList());
    return new Found(
        entry, Part.OFFSETS, "", TopicPolicy.Definition.UNKNOWN, List.of(), List.of(saved));
  }

  private static String label(Enum<?> cause) {
    return cause.name().toLowerCase(Locale.ROOT);
  }

  /// The entries that the caller may describe, without a group's offsets for other topics.
  List<Found> visibleTo(OperationContext context) {
    return entries().stream()
        .filter(it -> context.sees(it.entry.resourceType(), it.entry.name()))
        .map(it ->
            new Found(
                it.entry.withTopics(context::seesTopic),
                it.part,
                it.topicId,
                it.topic,
                it.copies,
                it.saved))
        .toList();
  }

  /// The visible entries with this id or name; at least one.
  List<Found> select(OperationContext context, String name, @Nullable String type) {
    List<Found> matches =
        visibleTo(context).stream()
            .filter(it ->
                (it.entry.id().equals(name)
                        || it.entry.name().equals(name)
                        || it.hasReference(name))
                    && (type == null || it.entry.type().equals(type)))
            .toList();
    if (matches.isEmpty()) {
      throw new ResourceNotFoundException(
          "The trash has no entry "
              + RequestParser.quote(name)
              + " that you may describe."
              + (isComplete() ? "" : " " + unavailable()));
    }
    if (matches.stream().map(it -> it.entry.type()).distinct().count() > 1) {
      throw new InvalidRequestException("A topic and a group have this name. Use the entry's id.");
    }
    return matches;
  }

  /// The entry to restore among those that [#select] has returned for this name.
  static Found choose(List<Found> matches, String name) {
    Found newest = matches.getFirst();
    if (newest.entry.isGroup()) {
      // After a reset, consumers without membership each add an entry for their own partitions.
      int partitions =
          matches.stream()
              .filter(it -> it.saved.getFirst().origin() != SavedOffsets.Origin.UNKNOWN_CLIENT)
              .findFirst()
              .orElse(newest)
              .entry
              .partitions()
              .size();
      return matches.stream()
          .filter(it -> it.entry.partitions().size() >= partitions)
          .findFirst()
          .orElseThrow();
    }
    if (matches.size() > 1 && newest.hasReference(name)) {
      throw new InvalidRequestException(
          "Several entries may belong to this change. Restore one by its id: "
              + matches.stream().map(it -> it.entry.id()).toList());
    }
    // A client may have created the deleted topic again, and an operator deleted that one to free
    // the name. So an entry with records comes first.
    Found best =
        matches.stream().filter(it -> it.entry.offsetCount() > 0).findFirst().orElse(newest);
    // A later deletion of the same topic has remote records, even if no broker has a copy.
    return matches.stream()
        .takeWhile(it -> !it.equals(best))
        .filter(it -> it.copies.isEmpty() && it.topicId.equals(best.topicId))
        .findFirst()
        .orElse(best);
  }

  /// By broker, the ids of those entries that would lose records or their group offsets with its
  /// disks.
  ///
  /// @param isLeaving the brokers whose copies do not replace another one's
  SortedMap<Integer, List<String>> onlyCopies(List<Found> entries, IntPredicate isLeaving) {
    Map<String, List<Integer>> holders = new HashMap<>();
    reports
        .brokers()
        .forEach((id, it) ->
            it.saved()
                .forEach(
                    saved -> holders.computeIfAbsent(saved.id(), _ -> new ArrayList<>()).add(id)));
    SortedMap<Integer, List<String>> result = new TreeMap<>();
    for (Found found : entries) {
      Stream<Integer> withRecords =
          found.copies.stream().collect(Collectors.groupingBy(LogCopy::partition)).values().stream()
              .flatMap(all -> all.stream().filter(it -> !isCovered(it, all, isLeaving)))
              .map(LogCopy::broker);
      Stream<Integer> withOffsets =
          found.saved.stream()
              .map(it -> holders.getOrDefault(it.id(), List.of()))
              .flatMap(all ->
                  all.stream()
                      .filter(
                          id -> all.stream().allMatch(it -> it.equals(id) || isLeaving.test(it))));
      Stream.concat(withRecords, withOffsets)
          .distinct()
          .forEach(id -> result.computeIfAbsent(id, _ -> new ArrayList<>()).add(found.entry.id()));
    }
    return result;
  }

  private static boolean isCovered(LogCopy copy, List<LogCopy> all, IntPredicate isLeaving) {
    return all.stream()
        .anyMatch(it ->
            it.broker() != copy.broker()
                && !isLeaving.test(it.broker())
                && it.covers(copy)
                && !it.followsCompactionOf(copy));
  }

  /// The brokers whose reports may lack records or offsets of the surveyed topic, because they have
  /// not completed its deletion.
  ///
  /// @param deleted whether the topic is known to be deleted, so that a live log is late too
  List<Integer> stillDeleting(boolean deleted) {
    return reports.brokers().entrySet().stream()
        .filter(it ->
            Boolean.TRUE.equals(it.getValue().deleting())
                || (deleted && it.getValue().copies().stream().anyMatch(log -> log.item() == null)))
        .map(Map.Entry::getKey)
        .toList();
  }

  boolean isComplete() {
    return reports.unavailable().isEmpty();
  }

  /// The brokers that may have further copies: they are unavailable, or have an offline directory.
  List<Integer> unreached() {
    return Stream.concat(
            reports.unavailable().keySet().stream(),
            reports.brokers().keySet().stream()
                .filter(id ->
                    reports.brokers().get(id) instanceof LocalTrash.Report it && it.partial()))
        .sorted()
        .toList();
  }

  String unavailable() {
    return "The trash of brokers " + reports.unavailable().keySet() + " is unavailable.";
  }
}
