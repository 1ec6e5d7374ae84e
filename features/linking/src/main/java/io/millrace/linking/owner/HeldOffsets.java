package io.millrace.linking.owner;

import io.millrace.admin.api.ApiJson;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.state.BrokerOperations.GroupOffset;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.ChunkedTable;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;

/// The source's group offsets that a [TwoWayLink] sets at its next switch. The ledger has them in
/// buckets of compressed JSON, which bounds both the size of the metadata and its rate of change.
public record HeldOffsets(LinkHost host, Link link) {
  private static final int BUCKETS = 64;

  /// An offset needs 10 to 50 characters, and more with commit metadata.
  private static final int MAX_BUCKET_CHARACTERS = 128_000;

  private static final int CHARACTERS_PER_ROUND = 64_000;

  /// @param role the topic's id and last change of role. The entry is invalid after another one
  record Entry(GroupOffset offset, String role, long timeMs) {
    String key() {
      return offset.group() + " " + offset.partition();
    }
  }

  /// @param stored the other offsets must be offered again
  /// @param overflowed whether a bucket had no room for its offsets
  public record Round(List<GroupOffset> stored, int nextBucket, boolean overflowed) {}

  /// Updates some buckets, from `firstBucket` on. A source omits the groups of an unavailable
  /// coordinator, so an offset that is no longer offered stays until it expires.
  ///
  /// @param released the groups whose offsets are no longer held
  public CompletableFuture<Round> update(
      List<GroupOffset> offsets, Predicate<String> released, int firstBucket) {
    Map<Integer, List<GroupOffset>> due =
        offsets.stream().collect(Collectors.groupingBy(HeldOffsets::bucketOf));
    List<GroupOffset> stored = new ArrayList<>();
    List<LinkUpdate> updates = new ArrayList<>();
    var table = table(link.name());
    long nowMs = host.nowMs();
    boolean overflowed = false;
    int index = firstBucket;
    for (int characters = 0;
        characters < CHARACTERS_PER_ROUND && index < firstBucket + BUCKETS;
        index++) {
      int bucket = index % BUCKETS;
      List<Entry> entries = table.get(host.image(), bucket);
      Map<String, Entry> next = new TreeMap<>();
      entries.stream()
          .filter(it ->
              isValid(it)
                  && !released.test(it.offset.group())
                  && nowMs - it.timeMs < host.settings().offsetRetentionMs())
          .forEach(it -> next.put(it.key(), it));
      List<GroupOffset> added = due.getOrDefault(bucket, List.of());
      added.stream()
          .map(it -> new Entry(it, role(it), nowMs))
          .forEach(it -> next.put(it.key(), it));
      List<Put> puts =
          added.isEmpty() && next.size() == entries.size()
              ? List.of()
              : table.put(host.image(), bucket, List.copyOf(next.values()));
      int before = table.storedLength(host.image(), bucket);
      int after = puts.isEmpty() ? before : ChunkedTable.storedLength(puts);
      characters += Math.max(before, after);
      if (after > MAX_BUCKET_CHARACTERS) {
        overflowed = true;
      } else if (puts.stream().anyMatch(Put::changesRow)) {
        stored.addAll(added);
        updates.add(LinkUpdate.of(puts));
      }
    }
    var round = new Round(stored, index % BUCKETS, overflowed);
    return host.update(link, updates).thenApply(_ -> round);
  }

  public Stream<GroupOffset> all() {
    return IntStream.range(0, BUCKETS)
        .boxed()
        .flatMap(bucket -> table(link.name()).get(host.image(), bucket).stream())
        .filter(this::isValid)
        .map(Entry::offset);
  }

  CompletableFuture<?> clear() {
    return host.update(
        link,
        IntStream.range(0, BUCKETS)
            .mapToObj(it -> LinkUpdate.of(table(link.name()).put(host.image(), it, List.of())))
            .toList());
  }

  /// Neighboring partitions share a bucket, since they compress well and change together.
  private static int bucketOf(GroupOffset offset) {
    TopicPartition id = offset.partition();
    return Math.floorMod(
        Utils.murmur2(Utils.utf8(offset.group() + id.topic() + id.partition() / 100)), BUCKETS);
  }

  private boolean isValid(Entry entry) {
    return !entry.role.isEmpty() && entry.role.equals(role(entry.offset));
  }

  private String role(GroupOffset offset) {
    return LinkedTopic.of(host.image(), offset.partition().topic()) instanceof LinkedTopic it
        ? it.topicId() + " " + it.sinceLeaderEpoch()
        : "";
  }

  /// By bucket.
  private static ChunkedTable<Integer, List<Entry>> table(String link) {
    return ChunkedTable.of(
            TableRegistry.HELD_OFFSETS,
            Codec.INT,
            new Codec<>(HeldOffsets::encode, HeldOffsets::decode))
        .within(link);
  }

  private static String encode(List<Entry> entries) {
    if (entries.isEmpty()) {
      return "";
    }
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      out.write(Utils.utf8(ApiJson.write(entries)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  private static List<Entry> decode(String text) {
    if (text.isEmpty()) {
      return List.of();
    }
    try (var in = new GZIPInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(text)))) {
      return List.of(ApiJson.read(Entry[].class, Utils.utf8(in.readAllBytes())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
