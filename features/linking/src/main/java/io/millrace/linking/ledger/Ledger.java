package io.millrace.linking.ledger;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.link.ClusterIdentity;
import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LedgerEntry.Cause;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.SwitchOffsets;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.Put;
import io.millrace.metadata.link.LongValues;
import io.millrace.metadata.link.MirrorStarts;
import io.millrace.metadata.link.OppositeTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Reads and extends the history of a link. Every change of a link's state goes through [#append].
public record Ledger(MetadataImage image, Link link) {
  /// The last [LedgerEntry], by link name.
  private static final String LAST = "ledger";

  /// The earlier entries, by `LINK SEQUENCE`.
  private static final String HISTORY = "history";

  /// [SwitchOffsets] as [LongValues], by `LINK SEQUENCE`.
  private static final String SWITCHES = "switches";

  /// The group offsets of a two-way link that take effect at the next switch.
  public static final String HELD_OFFSETS = "held-offsets";

  /// The groups of a two-way link that have consumed a mirror, by `LINK GROUP`.
  public static final String VIEWS = "views";

  private static final int MAX_ENTRIES = 1_000;
  private static final int MAX_SWITCHES = 10;

  /// Earlier releases change a link without its ledger. The entry then has an unknown cause, and
  /// assumes no knowledge of the remote cluster's decisions that the state does not prove.
  public LedgerEntry last() {
    LedgerEntry stored = stored();
    boolean sameRemote =
        stored != null && stored.remote().clusterId().equals(link.remoteClusterId());
    LedgerEntry known =
        stored != null && sameRemote
            ? stored
            : Transitions.origin(ClusterIdentity.of(link.remoteClusterId()));
    if (sameRemote && link.at(known).equals(link)) {
      return known;
    }
    boolean decided = link.state().claimsPrimary() || link.state().isSwitching();
    return new LedgerEntry(
        stored == null ? 1 : stored.sequence() + 1,
        link.stateSinceMs(),
        Cause.UNKNOWN,
        link.state(),
        link.epoch(),
        Math.max(known.decision(), decided ? link.epoch() : 0),
        Math.max(known.seen(), decided ? 0 : link.epoch()),
        known.remote(),
        List.of(),
        null);
  }

  /// Null also for a planned link: an earlier release may have left the ledger of a deleted one.
  private @Nullable LedgerEntry stored() {
    return exists() && LinkStore.get(image, LAST, link.name()) instanceof String json
        ? ApiJson.read(LedgerEntry.class, json)
        : null;
  }

  private boolean exists() {
    return LinkStore.get(image, Link.TABLE, link.name()) != null;
  }

  /// The latest entries, oldest first.
  public List<LedgerEntry> entries(int limit) {
    List<LedgerEntry> entries = new ArrayList<>(unarchived().reversed());
    while (entries.size() < limit
        && LinkStore.get(image, HISTORY, key(entries.getLast().sequence() - 1))
            instanceof String json) {
      entries.add(ApiJson.read(LedgerEntry.class, json));
    }
    return List.copyOf(entries.reversed());
  }

  private List<LedgerEntry> unarchived() {
    return Stream.concat(Stream.ofNullable(stored()), Stream.of(last())).distinct().toList();
  }

  /// Whether the link was created in the remote cluster, and a switch has stored it here.
  public boolean startedAsSource() {
    LedgerEntry first =
        LinkStore.get(image, HISTORY, key(1)) instanceof String json
            ? ApiJson.read(LedgerEntry.class, json)
            : last();
    return first.sequence() == 1 && first.cause() == Cause.REMOTE;
  }

  public boolean hasFailoverAfter(int decision) {
    return entries(MAX_ENTRIES).stream()
        .anyMatch(entry -> entry.cause() == Cause.FAILOVER && entry.decision() > decision);
  }

  /// Whether a former primary was replaced or restored before it had saved its records.
  public boolean hasLostPrimary() {
    List<LedgerEntry> entries = entries(MAX_ENTRIES);
    return IntStream.range(1, entries.size())
        .anyMatch(index -> {
          LedgerEntry before = entries.get(index - 1);
          return (before.state() == LinkState.FAILING_OVER
                  || before.state() == LinkState.FAILED_OVER)
              && entries.get(index).cause() != Cause.REMOTE
              && !before.remote().hasSameHistory(entries.get(index).remote());
        });
  }

  /// Whether the remote cluster was replaced or restored after this one last mirrored it.
  public boolean hasRemoteChangedSinceMirroring() {
    return entries(MAX_ENTRIES).reversed().stream()
        .filter(entry -> entry.state().fetches())
        .limit(1)
        .anyMatch(entry -> !entry.remote().hasSameHistory(last().remote()));
  }

  /// Stores the link in the state of the entry.
  ///
  /// @throws ApiException if the entry does not follow the last one
  public LinkUpdate append(LedgerEntry entry) {
    Link current = Link.find(image, link.name());
    List<LedgerEntry> previous =
        current == null ? List.of() : new Ledger(image, current).unarchived();
    if (entry.sequence() != (previous.isEmpty() ? 0 : previous.getLast().sequence()) + 1) {
      throw Errors.INVALID_UPDATE_VERSION.exception(
          "The link was changed concurrently. Try again.");
    }
    List<Put> puts = new ArrayList<>();
    puts.add(Put.of(image, Link.TABLE, link.name(), ApiJson.write(link.at(entry))));
    puts.add(Put.of(image, LAST, link.name(), ApiJson.write(entry)));
    for (LedgerEntry earlier : previous) {
      puts.add(Put.of(image, HISTORY, key(earlier.sequence()), ApiJson.write(earlier)));
      puts.add(Put.of(image, HISTORY, key(earlier.sequence() - MAX_ENTRIES), null));
    }
    return LinkUpdate.of(puts.toArray(Put[]::new));
  }

  public List<SwitchOffsets> switches() {
    return switchSequences().stream().map(this::switchAt).toList();
  }

  /// The known log ends at which this cluster became the primary, by topic and partition. Empty if
  /// it is not the primary.
  public Map<String, Map<Integer, Long>> promotionOffsets() {
    Map<String, Map<Integer, Long>> topics = new TreeMap<>();
    entries(MAX_ENTRIES).reversed().stream()
        .takeWhile(entry -> entry.state().acceptsWrites() && entry.cause() != Cause.UNKNOWN)
        .map(LedgerEntry::sequence)
        .filter(switchSequences()::contains)
        .flatMap(sequence -> switchAt(sequence).partitions().stream())
        .forEach(end -> {
          if (end.endOffset() instanceof Long offset) {
            topics
                .computeIfAbsent(end.partition().topic(), _ -> new TreeMap<>())
                .put(end.partition().partition(), offset);
          }
        });
    return topics;
  }

  /// Null unless this cluster's last switch was a demotion that included the partition.
  public SwitchOffsets.@Nullable PartitionEnd demotion(TopicPartition partition) {
    return switchSequences().reversed().stream()
        .limit(1)
        .map(this::switchAt)
        .filter(last -> last.from() == LinkState.DEMOTED)
        .flatMap(last -> last.partitions().stream())
        .filter(end -> end.partition().equals(partition))
        .findFirst()
        .orElse(null);
  }

  private SwitchOffsets switchAt(int sequence) {
    return ApiJson.read(SwitchOffsets.class, LongValues.get(image, SWITCHES, key(sequence)));
  }

  /// Apply this together with the entry.
  public LinkUpdate addSwitch(LedgerEntry entry, SwitchOffsets offsets) {
    List<Put> puts = new ArrayList<>();
    LongValues.entries(key(entry.sequence()), ApiJson.write(offsets))
        .forEach((key, chunk) -> puts.add(Put.of(image, SWITCHES, key, chunk)));
    switchSequences().reversed().stream()
        .skip(MAX_SWITCHES - 1)
        .flatMap(sequence -> rows(image, SWITCHES, key(sequence)).keySet().stream())
        .forEach(key -> puts.add(Put.of(image, SWITCHES, key, null)));
    return LinkUpdate.of(puts.toArray(Put[]::new));
  }

  private List<Integer> switchSequences() {
    return rows(image, SWITCHES, link.name()).keySet().stream()
        .map(key -> Integer.valueOf(key.split(" ", -1)[1]))
        .distinct()
        .sorted()
        .toList();
  }

  /// Removes the ledger of a deleted link, unless the name is in use again.
  public static List<LinkUpdate> remove(MetadataImage image, String name) {
    Put absent = new Put(Link.TABLE, name, null, null);
    return Stream.of(
            LAST,
            HISTORY,
            SWITCHES,
            Gaps.TABLE,
            Gaps.RECOPIES,
            Gaps.STARTED,
            HELD_OFFSETS,
            VIEWS,
            MirrorStarts.TABLE,
            OppositeTopics.TABLE,
            SourceFacts.TABLE,
            RemoteCommit.TABLE)
        .flatMap(table ->
            rows(image, table, name).keySet().stream()
                .map(key -> LinkUpdate.of(absent, Put.of(image, table, key, null))))
        .toList();
  }

  /// The rows whose key is these words, or begins with them.
  static SortedMap<String, String> rows(MetadataImage image, String table, String words) {
    return LinkStore.table(image, table).subMap(words, words + " " + Character.MAX_VALUE);
  }

  private String key(int sequence) {
    return link.name() + " " + sequence;
  }
}
