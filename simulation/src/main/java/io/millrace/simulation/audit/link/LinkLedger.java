package io.millrace.simulation.audit.link;

import io.millrace.simulation.audit.transaction.Transferred;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// What applications wrote to and read from linked clusters. Every record has a unique value.
public final class LinkLedger {

  /// One transaction, or one batch of an idempotent producer.
  public static final class Write {
    final String producer;
    final int generation;
    final List<String> values = new ArrayList<>();
    boolean aborted;
    boolean acknowledged;

    private Write(String producer, int generation) {
      this.producer = producer;
      this.generation = generation;
    }

    @Override
    public String toString() {
      return values + " in generation " + generation;
    }
  }

  static final String COPY_PREFIX = "copy of ";

  final List<Write> writes = new ArrayList<>();
  final Set<String> consumed = new TreeSet<>();
  private int records;
  private int newestWriter;
  private final Set<Integer> overlapping = new TreeSet<>();

  /// @param generation the number of switches before the producer's cluster became the primary
  public Write begin(String producer, int generation) {
    writes.add(new Write(producer, generation));
    return writes.getLast();
  }

  public Transferred newRecord(Write write) {
    return add(write, write.producer);
  }

  public Transferred newCopy(Write write, String input) {
    return add(write, COPY_PREFIX + input.replace(':', '/'));
  }

  private Transferred add(Write write, String text) {
    Transferred record = new Transferred(text, write.generation, records++);
    write.values.add(record.toString());
    return record;
  }

  /// A partition has acknowledged records of this write.
  public void stored(Write write) {
    newestWriter = Math.max(newestWriter, write.generation);
    if (write.generation < newestWriter) {
      overlapping.add(write.generation);
    }
  }

  public void acknowledged(Write write) {
    write.acknowledged = true;
  }

  public void aborted(Write write) {
    write.aborted = true;
  }

  public void consumed(String value) {
    consumed.add(value);
  }

  boolean overlapsSuccessor(int generation) {
    return overlapping.contains(generation);
  }

  public boolean hasAcknowledged(String producer, int generation) {
    return writes.stream()
        .anyMatch(write ->
            write.acknowledged
                && write.generation == generation
                && write.producer.equals(producer));
  }

  public long writeCount() {
    return writes.size();
  }

  public long sentRecords() {
    return records;
  }

  public long acknowledgedRecords() {
    return writes.stream()
        .filter(write -> write.acknowledged)
        .mapToLong(write -> write.values.size())
        .sum();
  }

  public long consumedRecords() {
    return consumed.size();
  }
}
