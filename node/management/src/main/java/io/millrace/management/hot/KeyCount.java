package io.millrace.management.hot;

import java.util.ArrayList;
import java.util.List;
import org.apache.datasketches.frequencies.ErrorType;
import org.apache.datasketches.frequencies.FrequentItemsSketch;

/// The busiest keys of one partition by bytes, in a sketch that remembers [#ENTRIES] keys however
/// many there are.
///
/// It counts in halves: the older one is dropped when the newer one is [#turn]ed, so that keys that
/// were busy an hour ago leave. Used under the lock of its owner.
final class KeyCount {

  /// Room in the sketch's table, of which three quarters are filled.
  static final int ENTRIES = 256;

  /// Longer keys count for the partition, and not as keys.
  static final int LONGEST_KEY = 1024;

  private static final int TOLD = 20;

  private FrequentItemsSketch<RecordKey> older = new FrequentItemsSketch<>(ENTRIES);
  private FrequentItemsSketch<RecordKey> newer = new FrequentItemsSketch<>(ENTRIES);
  private final SamplingError samplingError = new SamplingError();
  private long olderBytes;
  private long newerBytes;

  /// @param bytes that the key stands for, positive
  void add(RecordKey key, long bytes) {
    newer.update(key, bytes);
    newerBytes += bytes;
  }

  /// Counts records without a key that could be told.
  void addOther(long bytes) {
    newerBytes += bytes;
  }

  /// Adds a sample of records that arrived before the last turn.
  void addToOlder(KeyCount sample) {
    older.merge(sample.merged());
    olderBytes += sample.bytes();
    samplingError.addToOlder(sample.samplingError);
  }

  SamplingError samplingError() {
    return samplingError;
  }

  /// The margin of error of each key's bytes, from sampling and from the sketch.
  long errorBytes() {
    return Math.min(bytes(), samplingError.marginBytes() + merged().getMaximumError());
  }

  void turn() {
    samplingError.turn();
    older = newer;
    olderBytes = newerBytes;
    newer = new FrequentItemsSketch<>(ENTRIES);
    newerBytes = 0;
  }

  /// All bytes that the sampled records stand for.
  long bytes() {
    return olderBytes + newerBytes;
  }

  /// The part of [#bytes] that has a key.
  long keyedBytes() {
    return older.getStreamLength() + newer.getStreamLength();
  }

  /// The busiest keys first. Those that only the sketch's error brings in are left out.
  List<KeyTraffic> busiest() {
    FrequentItemsSketch<RecordKey> all = merged();
    List<KeyTraffic> busiest = new ArrayList<>();
    if (!all.isEmpty()) {
      for (FrequentItemsSketch.Row<RecordKey> row :
          all.getFrequentItems(ErrorType.NO_FALSE_POSITIVES)) {
        busiest.add(new KeyTraffic(row.getItem(), row.getEstimate()));
      }
    }
    busiest.sort(KeyTraffic.BUSIEST_FIRST);
    return List.copyOf(busiest.subList(0, Math.min(TOLD, busiest.size())));
  }

  private FrequentItemsSketch<RecordKey> merged() {
    FrequentItemsSketch<RecordKey> all = new FrequentItemsSketch<>(ENTRIES);
    all.merge(older);
    all.merge(newer);
    return all;
  }
}
