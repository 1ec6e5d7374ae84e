package io.millrace.admin.records.sendback;

import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/// The offsets of one partition that are done: sent back, or without a letter.
///
/// They are stored as committed offsets, whose metadata holds 4,096 characters by default:
///
/// - The main commit's offset ends those from the start of the log. Its metadata lists later
///   ranges, and then the numbers of the pages: `7-9,12-13;0:2`.
/// - A query can leave more ranges than fit there. Those go into pages: bitmaps of [#PAGE_OFFSETS]
///   offsets, in Base64, each the metadata of a commit in a group of its own. Only listed pages
///   count, so deleting or resetting the main group forgets everything.
final class SentOffsets {
  static final int PAGE_OFFSETS = 20_000;

  private static final int MAX_RANGE_CHARACTERS = 2_000;

  /// So that the metadata of a foreign commit causes no endless requests.
  private static final int MAX_PAGES = 10_000;

  private final Map<Long, BitSet> pages = new TreeMap<>();
  private Ranges ranges;

  /// False while a group may lack the pages that came from another.
  private boolean pagesWritten = true;

  SentOffsets() {
    ranges = Ranges.NONE;
  }

  /// Without its pages.
  SentOffsets(OffsetAndMetadata main) {
    ranges = Ranges.parse(main.metadata(), '-').with(0, main.offset());
  }

  static List<Long> listedPages(OffsetAndMetadata main) {
    return Ranges.parse(main.metadata(), ':').stream().limit(MAX_PAGES).boxed().toList();
  }

  /// @return false if another tool has overwritten the page
  boolean load(long page, OffsetAndMetadata commit) {
    try {
      pages.put(page, BitSet.valueOf(Base64.getDecoder().decode(commit.metadata())));
      return !commit.metadata().isEmpty();
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /// Adds the progress that another group has stored.
  void addAll(SentOffsets other) {
    other.ranges.ends().forEach((from, until) -> ranges = ranges.with(from, until));
    other.pages.forEach(
        (number, page) -> pages.computeIfAbsent(number, _ -> new BitSet()).or(page));
    pagesWritten = false;
  }

  /// No offset from `offset` up to the result is left to send.
  long next(long offset) {
    return ranges.next(offset);
  }

  boolean contains(long offset) {
    return ranges.contains(offset)
        || (pages.get(offset / PAGE_OFFSETS) instanceof BitSet page
            && page.get((int) (offset % PAGE_OFFSETS)));
  }

  /// The letters below this offset have been deleted.
  void onLogStart(long offset) {
    ranges = ranges.with(0, offset);
  }

  /// Adds the offsets from `from` to `until`, except for `left`.
  ///
  /// @param left in ascending order
  /// @return the commits of the pages that have changed, by number
  Map<Long, OffsetAndMetadata> add(long from, long until, List<Long> left) {
    Ranges added = Ranges.NONE;
    long start = from;
    for (long offset : left) {
      added = added.with(start, offset);
      start = offset + 1;
    }
    added = added.with(start, until);

    Ranges merged = ranges;
    for (var range : added.ends().entrySet()) {
      merged = merged.with(range.getKey(), range.getValue());
    }
    Map<Long, BitSet> changed = new TreeMap<>();
    if (text(merged).length() <= Math.max(MAX_RANGE_CHARACTERS, text(ranges).length())) {
      ranges = merged;
    } else {
      for (long offset : added.stream().filter(it -> !contains(it)).toArray()) {
        BitSet page = pages.computeIfAbsent(offset / PAGE_OFFSETS, _ -> new BitSet());
        page.set((int) (offset % PAGE_OFFSETS));
        changed.put(offset / PAGE_OFFSETS, page);
      }
    }
    pages
        .entrySet()
        .removeIf(it ->
            next(it.getKey() * PAGE_OFFSETS)
                >= it.getKey() * PAGE_OFFSETS + it.getValue().length());
    if (!pagesWritten) {
      changed.putAll(pages);
      pagesWritten = true;
    }
    Map<Long, OffsetAndMetadata> commits = new TreeMap<>();
    changed.forEach((number, page) ->
        commits.put(
            number,
            new OffsetAndMetadata(until, Base64.getEncoder().encodeToString(page.toByteArray()))));
    return commits;
  }

  OffsetAndMetadata mainCommit() {
    Ranges listed = Ranges.NONE;
    for (long page : pages.keySet()) {
      listed = listed.with(page, page + 1);
    }
    return new OffsetAndMetadata(
        next(0), text(ranges) + (pages.isEmpty() ? "" : ";" + listed.format(':')));
  }

  private static String text(Ranges ranges) {
    return new Ranges(ranges.ends().tailMap(0L, false)).format('-');
  }
}
