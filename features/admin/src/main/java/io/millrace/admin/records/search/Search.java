package io.millrace.admin.records.search;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.Reach;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.read.TopicReader;
import io.millrace.admin.records.read.TopicReader.Range;
import io.millrace.admin.records.view.RecordRow;
import io.millrace.admin.records.view.TopicView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// One search, from the newest records back to the oldest, or mirrored (see [Order]).
///
/// Each round reads a step further back in those partitions whose searched part ends latest, so
/// that all come to the same time. A finding is told when no partition can have a newer one. Then
/// the order is that of time, whichever partition a record is in.
///
/// A round reads [#ROUND_BYTES], a little more where batches are large. That, and the findings that
/// are still wanted, is all that a search holds.
public final class Search {

  static final int ROUND_BYTES = 4 << 20;

  private static final int FEWEST_RECORDS = 8;
  private static final long PROGRESS_NANOS = 100_000_000;

  /// Where findings and progress go.
  public interface Listener {
    void found(RecordRow row) throws IOException;

    void progress(long searched, long total, long found) throws IOException;
  }

  /// Why a search ended.
  public enum End {
    /// Everything is searched.
    END,
    /// As many as wanted were found.
    LIMIT,
    /// The key was found where the Java client puts it; other partitions are not searched.
    KEY,
    /// It took too long for one call.
    TIME,
    /// Partitions without a leader are not searched.
    UNAVAILABLE
  }

  private final TopicReader reader;
  private final TopicView view;
  private final Query query;
  private final Places places;
  private final Findings findings;
  private final int limit;
  private final Listener listener;

  private long searched;
  private long found;
  private long truncated;
  private long progressNanos = System.nanoTime();

  /// @param limit how many findings are wanted
  public Search(
      TopicReader reader,
      TopicView view,
      Query query,
      Places places,
      int limit,
      Listener listener) {
    this.reader = reader;
    this.view = view;
    this.query = query;
    this.places = places;
    this.limit = limit;
    this.findings = new Findings(limit);
    this.listener = listener;
  }

  /// Searches until it is over, or has to stop.
  ///
  /// @param goesOn false when the time for it is up
  public End run(BooleanSupplier goesOn) throws CallFailure, IOException, InterruptedException {
    End end = search(places.first(), goesOn);
    if (end == End.END && !places.later().isEmpty()) {
      end = found > 0 ? End.KEY : search(places.later(), goesOn);
    }
    listener.progress(searched, places.total(), found);
    return end;
  }

  private End search(List<PartitionScan> scans, BooleanSupplier goesOn)
      throws CallFailure, IOException, InterruptedException {
    while (!findings.isFull()) {
      List<PartitionScan> open = scans.stream().filter(scan -> !scan.isDone()).toList();
      if (open.isEmpty()) {
        tell(Long.MIN_VALUE);
        return findings.isFull()
            ? End.LIMIT
            : scans.stream().anyMatch(scan -> scan.remaining() > 0) ? End.UNAVAILABLE : End.END;
      }
      if (!goesOn.getAsBoolean()) {
        tell(Long.MIN_VALUE);
        return End.TIME;
      }
      step(latest(open));
      tell(frontier(scans));
      if (System.nanoTime() - progressNanos > PROGRESS_NANOS) {
        progressNanos = System.nanoTime();
        listener.progress(searched, places.total(), found);
      }
    }
    return End.LIMIT;
  }

  /// The half that is behind: it is searched up to a later time than the others.
  private static List<PartitionScan> latest(List<PartitionScan> open) {
    long[] frontiers = open.stream().mapToLong(PartitionScan::frontier).sorted().toArray();
    long median = frontiers[frontiers.length / 2];
    return open.stream().filter(scan -> scan.frontier() >= median).toList();
  }

  private static long frontier(List<PartitionScan> scans) {
    return scans.stream()
        .filter(scan -> !scan.isDone())
        .mapToLong(PartitionScan::frontier)
        .max()
        .orElse(Long.MIN_VALUE);
  }

  private void step(List<PartitionScan> scans)
      throws CallFailure, IOException, InterruptedException {
    Map<Integer, PartitionScan> byPartition = new HashMap<>();
    Map<Integer, List<StoredRecord>> matches = new HashMap<>();
    List<Range> ranges = new ArrayList<>();
    int firstRecords = Math.max(FEWEST_RECORDS, 2 * limit / scans.size());
    for (PartitionScan scan : scans) {
      byPartition.put(scan.partition, scan);
      ranges.add(scan.nextStep(firstRecords, ROUND_BYTES / scans.size()));
    }
    Set<Integer> unread =
        reader.read(
            ranges,
            Reach.SEARCH,
            record -> {
              PartitionScan scan = byPartition.get(record.partition());
              if (scan != null) {
                scan.onRecord(record);
              }
              if (!record.aborted() && query.matches(record, view)) {
                matches.computeIfAbsent(record.partition(), _ -> new ArrayList<>()).add(record);
              } else if (!record.aborted() && !record.whole()) {
                truncated++;
              }
            });
    for (PartitionScan scan : scans) {
      if (unread.contains(scan.partition)) {
        scan.onUnavailable();
        continue;
      }
      long before = scan.remaining();
      scan.onStepDone();
      searched += before - scan.remaining();
      List<StoredRecord> ascending = matches.getOrDefault(scan.partition, List.of());
      for (StoredRecord record :
          scan.order == Order.OLDEST_FIRST ? ascending : ascending.reversed()) {
        findings.add(scan, scan.place(record), record.offset(), () -> view.line(record));
      }
    }
  }

  private void tell(long frontier) throws IOException {
    for (var next = findings.next(frontier); next != null; next = findings.next(frontier)) {
      found++;
      listener.found(next.row());
    }
  }

  /// The number of records that exceed [Reach#SEARCH] and have no match in the part that was read.
  public long truncated() {
    return truncated;
  }

  /// Where the next search goes on. After [#run].
  public Cursor cursor() {
    findings.dropAll();
    return places.cursor();
  }
}
