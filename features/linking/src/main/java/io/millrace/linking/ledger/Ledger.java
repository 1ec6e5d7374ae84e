package io.millrace.linking.ledger;

import io.millrace.admin.api.JsonCodecs;
import io.millrace.admin.link.ClusterIdentity;
import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LedgerEntry.Cause;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.SwitchOffsets;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.table.ChunkedTable;
import io.millrace.metadata.table.CleanupRule;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Reads and extends the history of a link. Every change of a link's state goes through [#append].
public record Ledger(MetadataImage image, Link link) {
  /// The last entry, by link name.
  private static final MetadataTable<String, LedgerEntry> LAST =
      MetadataTable.of(TableRegistry.LEDGER, Codec.STRING, JsonCodecs.of(LedgerEntry.class));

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
    return Link.TABLE.contains(image, link.name()) ? LAST.get(image, link.name()) : null;
  }

  /// The latest entries, oldest first.
  public List<LedgerEntry> entries(int limit) {
    List<LedgerEntry> entries = new ArrayList<>(unarchived().reversed());
    while (entries.size() < limit
        && history(link.name()).get(image, entries.getLast().sequence() - 1)
            instanceof LedgerEntry earlier) {
      entries.add(earlier);
    }
    return List.copyOf(entries.reversed());
  }

  private List<LedgerEntry> unarchived() {
    return Stream.concat(Stream.ofNullable(stored()), Stream.of(last())).distinct().toList();
  }

  /// Whether the link was created in the remote cluster, and a switch has stored it here.
  public boolean startedAsSource() {
    LedgerEntry first =
        history(link.name()).get(image, 1) instanceof LedgerEntry archived ? archived : last();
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
    puts.add(Link.TABLE.put(image, link.name(), link.at(entry)));
    puts.add(LAST.put(image, link.name(), entry));
    for (LedgerEntry earlier : previous) {
      puts.add(history(link.name()).put(image, earlier.sequence(), earlier));
      puts.add(history(link.name()).put(image, earlier.sequence() - MAX_ENTRIES, null));
    }
    return LinkUpdate.of(puts);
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
    return switchTable(link.name()).get(image, sequence);
  }

  /// Apply this together with the entry.
  public LinkUpdate addSwitch(LedgerEntry entry, SwitchOffsets offsets) {
    var table = switchTable(link.name());
    List<Put> puts = new ArrayList<>(table.put(image, entry.sequence(), offsets));
    switchSequences().reversed().stream()
        .skip(MAX_SWITCHES - 1)
        .forEach(sequence -> puts.addAll(table.remove(image, sequence)));
    return LinkUpdate.of(puts);
  }

  private List<Integer> switchSequences() {
    return switchTable(link.name()).keys(image).stream().sorted().toList();
  }

  /// Removes the ledger of a deleted link, unless the name is in use again.
  public static List<LinkUpdate> remove(MetadataImage image, String name) {
    Put absent = Link.TABLE.put(name, null);
    return CleanupRule.WITH_LINK.removeLink(image, name).stream()
        .map(removal -> LinkUpdate.of(absent, removal))
        .toList();
  }

  /// The earlier entries, by sequence.
  private static MetadataTable<Integer, LedgerEntry> history(String link) {
    return MetadataTable.of(TableRegistry.HISTORY, Codec.INT, JsonCodecs.of(LedgerEntry.class))
        .within(link);
  }

  /// By the sequence of their entry.
  private static ChunkedTable<Integer, SwitchOffsets> switchTable(String link) {
    return ChunkedTable.of(TableRegistry.SWITCHES, Codec.INT, JsonCodecs.of(SwitchOffsets.class))
        .within(link);
  }
}
