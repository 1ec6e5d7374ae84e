package io.millrace.connect.cdc.verify;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The versions of one key. The table was read at an unknown point between the records before the
/// scan and the last one during it, so its row must equal the topic's at one of these points.
sealed interface RowHistory {
  /// Called in the order of [Version.Origin], and of offsets within a partition.
  void apply(Version version);

  Optional<Difference> difference();

  final class Keyed implements RowHistory {
    private final List<String> names;
    private long @Nullable [] inTable;
    private long @Nullable [] inTopic;
    private @Nullable Version lastRecord;
    private String label = "";
    private boolean matched;

    Keyed(List<String> names) {
      this.names = names;
    }

    @Override
    public void apply(Version version) {
      long[] columns = version.columns();
      if (version.origin() == Version.Origin.TABLE) {
        inTable = columns;
        label = version.label();
        return;
      }
      // A key moves to another partition when partitions are added.
      if (lastRecord != null
          && lastRecord.partition() != version.partition()
          && lastRecord.timestampMs() > version.timestampMs()) {
        return;
      }
      matched |= version.origin() == Version.Origin.DURING_SCAN && Arrays.equals(inTable, inTopic);
      for (int i = 0; columns != null && inTopic != null && i < columns.length; i++) {
        if (columns[i] == Version.UNCHANGED) {
          columns[i] = inTopic[i];
        }
      }
      inTopic = columns;
      lastRecord = version;
    }

    @Override
    public Optional<Difference> difference() {
      if (matched || Arrays.equals(inTable, inTopic)) {
        return Optional.empty();
      }
      if (lastRecord == null || inTopic == null) {
        return Optional.of(new Difference(Difference.Kind.MISSING, label, null, List.of()));
      }
      List<String> differing = new ArrayList<>();
      for (int i = 0; inTable != null && i < inTable.length; i++) {
        if (inTable[i] != inTopic[i]) {
          differing.add(names.get(i));
        }
      }
      // A key with a record during the scan may have been inserted after it, so it is not safe to
      // delete.
      boolean extra = inTable == null && lastRecord.origin() == Version.Origin.BEFORE_SCAN;
      return Optional.of(
          new Difference(
              extra ? Difference.Kind.EXTRA : Difference.Kind.DIFFERENT,
              lastRecord.label(),
              lastRecord.partition(),
              differing));
    }
  }

  /// Counts equal rows. Records without a key have no order across partitions, so the changes
  /// during the scan only bound the count.
  final class Keyless implements RowHistory {
    private long surplus;
    private long added;
    private long removed;
    private String label = "";

    @Override
    public void apply(Version version) {
      label = version.label();
      int change = version.columns() == null ? -1 : 1;
      switch (version.origin()) {
        case BEFORE_SCAN -> surplus += change;
        case TABLE -> surplus--;
        case DURING_SCAN -> {
          added += Math.max(0, change);
          removed += Math.max(0, -change);
        }
      }
    }

    @Override
    public Optional<Difference> difference() {
      return surplus + added >= 0 && surplus - removed <= 0
          ? Optional.empty()
          : Optional.of(
              new Difference(
                  surplus < 0 ? Difference.Kind.MISSING : Difference.Kind.EXTRA,
                  label,
                  null,
                  List.of()));
    }
  }
}
