package io.millrace.trash.feature;

import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.text.Counts;
import io.millrace.admin.trash.UndoReference.Part;
import io.millrace.metadata.controller.OutdatedSettings;
import io.millrace.metadata.link.LinkedTopic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// The decision how to restore records as a topic. Pure.
///
/// @param keepsId whether a deleted tiered topic returns with its id, which its objects are named
///   by
/// @param lastEpoch the highest leader epoch that the source is known to have had
/// @param commits by partition, the producers whose open transactions are committed
/// @param keepsEntry whether the new topic may lack records of the entry, now or soon
record TopicRestore(
    Survey.Found source,
    String target,
    boolean keepsId,
    int lastEpoch,
    List<PartitionSource> partitions,
    List<SavedOffsets.Offset> offsets,
    Map<Integer, List<Long>> commits,
    boolean keepsEntry,
    Review review) {

  /// @param unusable the brokers that have failed to stage their copies
  static TopicRestore decide(
      Survey survey,
      Survey.Found found,
      String target,
      MetadataImage image,
      Set<Integer> unusable) {
    List<LogCopy> related =
        survey
            .all(LocalTrash.Report::copies)
            .filter(copy -> copy.topicId().equals(found.topicId()))
            .toList();
    Map<Integer, List<LogCopy>> sources = sources(survey, found, related);
    int count =
        related.stream()
            .mapToInt(copy -> copy.partition().partition() + 1)
            .reduce(found.topic().partitions(), Math::max);
    List<PartitionSource> partitions =
        IntStream.range(0, count)
            .mapToObj(index ->
                PartitionSource.choose(
                    index,
                    sources.getOrDefault(index, List.of()),
                    found.part(),
                    unusable,
                    survey.unreached().isEmpty()))
            .toList();
    int lastEpoch =
        IntStream.concat(
                related.stream().mapToInt(LogCopy::lastEpoch),
                survey
                    .all(LocalTrash.Report::deleted)
                    .filter(it -> it.id().equals(found.topicId()))
                    .mapToInt(TopicState::leaderEpoch))
            .reduce(0, Math::max);
    // With its former id, a linked topic would also get its former role.
    boolean keepsId =
        found.part() == Part.WHOLE
            && found.topic().isTiered()
            && target.equals(found.entry().name())
            && !LinkedTopic.TABLE.contains(image, target)
            && mayShareObjects(partitions);
    List<Long> producers =
        found.part() == Part.WHOLE ? committedProducers(survey, found, image) : List.of();
    // In an incomplete copy, the open transaction of a producer may be an earlier one.
    Map<Integer, List<Long>> commits =
        partitions.stream()
            .filter(PartitionSource::complete)
            .collect(Collectors.toMap(PartitionSource::index, _ -> producers));
    Review review =
        refusals(found, target, image)
            .and(risks(survey, found, target, partitions))
            .and(omissions(found, related, target, partitions))
            .and(unknownOutcomes(survey, found, image));
    return new TopicRestore(
        found,
        target,
        keepsId,
        lastEpoch,
        partitions,
        offsets(survey, found, count),
        commits,
        !survey.isComplete()
            || !unusable.isEmpty()
            || !review.requiredConsent().isEmpty()
            || hasSeveralDeletions(found),
        review);
  }

  /// By partition, the copies to choose from. A partition that has lost nothing returns as it is,
  /// or as it was deleted. But the item of an earlier entry also receives a partition's later
  /// removals, while another partition may have begun a new entry.
  private static Map<Integer, List<LogCopy>> sources(
      Survey survey, Survey.Found found, List<LogCopy> related) {
    Map<Integer, List<LogCopy>> sources = new TreeMap<>();
    if (found.part() == Part.HEAD) {
      sources.putAll(
          byPartition(
              related.stream()
                  .filter(it -> it.item() == null || Survey.partOf(it.cause()) == Part.WHOLE)));
      survey.entries().stream()
          .filter(it -> it.part() == Part.HEAD && it.topicId().equals(found.topicId()))
          .filter(it -> it.beginMs() < found.beginMs())
          .sorted(Comparator.comparingLong(Survey.Found::beginMs))
          .map(it ->
              it.copies().stream()
                  .filter(copy -> copy.removedMs() > found.beginMs() - LogCopy.SPREAD_MS))
          .forEach(it -> sources.putAll(byPartition(it)));
    }
    sources.putAll(byPartition(found.copies().stream()));
    return sources;
  }

  /// The leader of an incomplete log would replace the entry's later remote segments. Without any
  /// local copy, however, only the former id leads to a partition's remote segments.
  private static boolean mayShareObjects(List<PartitionSource> partitions) {
    return partitions.stream().allMatch(PartitionSource::complete)
        || partitions.stream().anyMatch(it -> it.copies().isEmpty());
  }

  /// A topic that has returned with its id can be deleted again. The entry then has the logs of
  /// both deletions, and only one of them is restored.
  private static boolean hasSeveralDeletions(Survey.Found found) {
    return found.part() == Part.WHOLE
        && found.copies().stream()
                .map(it -> Map.entry(it.broker(), it.partition()))
                .distinct()
                .count()
            < found.copies().size();
  }

  /// @param starts by partition, the offset after its last missing remote record
  TopicRestore withoutMissingRecords(SortedMap<Integer, Long> starts) {
    if (starts.isEmpty()) {
      return this;
    }
    Risk loss =
        Risk.of(
            Risk.Kind.LOSES_RECORDS,
            source.entry().resource(),
            "Remote segments are missing in %s. Partition %d is restored only from offset %d. The entry stays."
                .formatted(
                    Counts.of(starts.size(), "partition"),
                    starts.firstKey(),
                    starts.firstEntry().getValue()));
    return new TopicRestore(
        source,
        target,
        false,
        lastEpoch,
        partitions.stream()
            .map(it -> it.startingAt(starts.getOrDefault(it.index(), it.start())))
            .toList(),
        offsets,
        commits,
        true,
        review.and(Review.of(loss.requiringConsent())));
  }

  /// A topic whose cleanup removes records must not share its objects with the entry.
  TopicRestore withCleanup(Review cleanup) {
    return cleanup.risks().isEmpty()
        ? this
        : new TopicRestore(
            source,
            target,
            false,
            lastEpoch,
            partitions,
            offsets,
            commits,
            true,
            review.and(cleanup));
  }

  /// The commits in the metadata also count if no coordinator is available.
  private static List<Long> committedProducers(
      Survey survey, Survey.Found found, MetadataImage image) {
    return Stream.concat(
            survey.all(it -> it.commits() == null ? List.<Long>of() : it.commits().producers()),
            InterruptedTransactions.committed(image, Uuid.fromString(found.topicId())).stream())
        .distinct()
        .sorted()
        .toList();
  }

  private static Review unknownOutcomes(Survey survey, Survey.Found found, MetadataImage image) {
    boolean unknown =
        found.copies().stream().anyMatch(LogCopy::openTransactions)
            && image.topics().getTopic(Topic.TRANSACTION_STATE_TOPIC_NAME)
                instanceof TopicImage state
            && !state.partitions().values().stream()
                .allMatch(it ->
                    survey.reports().brokers().get(it.leader) instanceof LocalTrash.Report report
                        && report.commits() != null);
    return unknown
        ? Review.of(
            Risk.of(
                    Risk.Kind.UNKNOWN,
                    found.entry().resource(),
                    "Transactions were open at the deletion, and a coordinator is unavailable. The restored topic aborts those whose commit is not recorded yet, even if it was decided. The entry stays.")
                .requiringConsent())
        : Review.SAFE;
  }

  private static Map<Integer, List<LogCopy>> byPartition(Stream<LogCopy> copies) {
    return copies.collect(Collectors.groupingBy(copy -> copy.partition().partition()));
  }

  /// After an unclean election, the groups' offsets refer to other records. So may the current
  /// offsets of a topic that was created again with its id.
  static List<SavedOffsets.Offset> offsets(Survey survey, Survey.Found found, int partitions) {
    Stream<SavedOffsets.Offset> atDeletion =
        survey
            .saved()
            .filter(it -> it.cause() == SavedOffsets.Cause.TOPIC_DELETION)
            .sorted(Comparator.comparingLong(SavedOffsets::timeMs))
            .flatMap(it -> it.offsets().stream());
    Stream<SavedOffsets.Offset> current =
        found.part() == Part.HEAD ? survey.all(LocalTrash.Report::current) : Stream.empty();
    return Stream.concat(atDeletion, current)
        .filter(it ->
            found.part() != Part.TAIL
                && it.topicId().equals(found.topicId())
                && it.partition().partition() < partitions)
        .toList();
  }

  private static Review refusals(Survey.Found found, String target, MetadataImage image) {
    if (found.topicId().equals(Uuid.ZERO_UUID.toString())) {
      return Review.refused(
          "A release before 0.4 saved these records without indexes. Read them with millrace log dump.");
    }
    if (image.topics().getTopic(target) != null) {
      return Review.refused(
          "Topic %s exists. Restore under another name with --as NAME.".formatted(target));
    }
    return Topic.isInternal(target) && !target.equals(found.entry().name())
        ? Review.refused(target + " is an internal topic. Choose another name.")
        : Review.SAFE;
  }

  private static Review risks(
      Survey survey, Survey.Found found, String target, List<PartitionSource> partitions) {
    List<Risk> risks = new ArrayList<>();
    String resource = found.entry().resource();
    List<Integer> incomplete =
        partitions.stream().filter(it -> !it.complete()).map(PartitionSource::index).toList();
    if (!incomplete.isEmpty()) {
      risks.add(
          Risk.of(
                  Risk.Kind.LOSES_RECORDS,
                  resource,
                  "No available broker has a copy that is known to be complete for "
                      + Counts.of(incomplete.size(), "partition")
                      + ", such as partition "
                      + incomplete.getFirst()
                      + ".")
              .requiringConsent());
    }
    if (found.part() == Part.WHOLE
        && found.topic().isTiered()
        && partitions.stream().anyMatch(it -> it.copies().isEmpty())) {
      risks.add(
          Risk.of(
              Risk.Kind.LOSES_RECORDS,
              resource,
              "A partition without a local copy is shown as empty. It gets its remote records back only if the topic keeps its id, which needs its former name."));
    }
    if (!survey.isComplete()) {
      risks.add(
          Risk.of(
              Risk.Kind.UNKNOWN,
              resource,
              survey.unavailable() + " Group offsets that no other broker has are not restored."));
    }
    if (!target.equals(found.entry().name())) {
      risks.add(
          Risk.of(
              Risk.Kind.EXPOSES_DATA,
              "topic " + target,
              "The ACLs and console masks of the new name apply to the records."));
    }
    return Review.of(risks);
  }

  /// The new topic has the range of one copy. That copy ends where its replica was moved away, and
  /// begins where its replica was added.
  private static Review omissions(
      Survey.Found found, List<LogCopy> related, String target, List<PartitionSource> partitions) {
    if (found.part() != Part.HEAD) {
      return Review.SAFE;
    }
    Stream<String> later =
        related.stream()
            .filter(it -> it.item() == null && it.inSync() && hasLaterRecords(it, partitions))
            .map(it -> partitions.get(it.partition().partition()))
            .limit(1)
            .map(it ->
                "Partition %d ends at offset %d, and the later records are only in %s. Read the missing range from this topic, but do not move the clients to it."
                    .formatted(it.index(), it.end(), found.entry().name()));
    Stream<String> earlier =
        found.copies().stream()
            .filter(it -> mayHaveEarlierRecords(it, partitions))
            .limit(1)
            .map(it ->
                "Partition %d may lack earlier records that broker %d has. They stay in the trash, for another restore."
                    .formatted(it.partition().partition(), it.broker()));
    return Review.of(
        Stream.concat(later, earlier)
            .map(it -> Risk.of(Risk.Kind.LOSES_RECORDS, "topic " + target, it))
            .toList());
  }

  /// An in-sync source may seem shorter, because the brokers report at different times.
  private static boolean hasLaterRecords(LogCopy live, List<PartitionSource> partitions) {
    PartitionSource source = partitions.get(live.partition().partition());
    return source.copies().stream().noneMatch(LogCopy::inSync)
        && source.end() < live.extent().end();
  }

  private static boolean mayHaveEarlierRecords(LogCopy copy, List<PartitionSource> partitions) {
    PartitionSource source = partitions.get(copy.partition().partition());
    return copy.extent().start() < Math.min(source.start(), copy.extent().end())
        || source.copies().stream().allMatch(it -> it.followsCompactionOf(copy));
  }

  /// The groups that have offsets.
  SortedSet<String> groups() {
    return offsets.stream()
        .map(SavedOffsets.Offset::group)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// The items of this broker that the new topic replaces.
  List<String> restoredItems(int broker) {
    List<String> items = new ArrayList<>(source.itemsOf(broker));
    source.copies().stream()
        .filter(it -> it.broker() == broker && omitsEarlierRecordsOf(it))
        .forEach(it -> items.remove(it.item()));
    return items;
  }

  boolean omitsEarlierRecordsOf(LogCopy copy) {
    return source.part() == Part.HEAD && mayHaveEarlierRecords(copy, partitions);
  }

  /// Whether the new topic takes the place of a deleted one, with all its offsets.
  boolean replacesDeletedTopic() {
    return source.part() == Part.WHOLE
        && target.equals(source.entry().name())
        && partitions.stream().allMatch(PartitionSource::complete);
  }

  /// The former settings, without those that name replicas or can no longer be set.
  static Map<String, String> settings(Survey.Found source) {
    Map<String, String> settings = new TreeMap<>(source.topic().settings());
    settings.keySet().removeAll(OutdatedSettings.of(settings).keySet());
    settings.keySet().removeIf(key -> key.endsWith(".replication.throttled.replicas"));
    return settings;
  }

  RestorePlacement placement(ClusterImage cluster) {
    return RestorePlacement.of(
        partitions.stream().map(it -> it.copies().stream().map(LogCopy::broker).toList()).toList(),
        source.topic().replicas(),
        RestorePlacement.Broker.all(cluster));
  }
}
