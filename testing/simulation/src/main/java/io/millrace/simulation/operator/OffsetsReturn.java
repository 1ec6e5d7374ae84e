package io.millrace.simulation.operator;

import io.millrace.admin.api.Operation.NoParameters;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.recovery.BackupItem;
import io.millrace.admin.recovery.RecoveryOperations;
import io.millrace.admin.trash.TrashEntry;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.admin.trash.UndoReference;
import io.millrace.simulation.audit.InvariantBroken;
import java.util.List;

/// A group that is restored from the trash has the offsets that its entry shows.
public record OffsetsReturn(ClusterAccess site) {

  /// The groups' entries, the newest first.
  public List<TrashEntry> entries() {
    return site.read(TrashOperations.LIST, new NoParameters()).entries().stream()
        .filter(TrashEntry::isGroup)
        .toList();
  }

  /// Needs a group without members.
  ///
  /// @return the restored offsets; none if their topics were deleted
  public List<Risk.Range> restore(TrashEntry entry) {
    var request =
        new TrashOperations.Restore(
            entry.id(),
            TrashEntry.GROUP,
            null,
            List.of(),
            List.of(Risk.Kind.LOSES_OFFSETS.toString()));
    TrashOperations.RestorePlan plan = site.read(TrashOperations.RESTORE, request);
    boolean topicsAreNew =
        plan.review().requiredConsent().contains(Risk.Kind.SKIPS_RECORDS.toString());
    List<Risk.Range> offsets = topicsAreNew ? List.of() : plan.partitions();
    if (!offsets.isEmpty()) {
      site.apply(TrashOperations.RESTORE, "undo-" + site.nanos.getAsLong(), request);
    }
    return offsets;
  }

  public void check(TrashEntry entry, List<Risk.Range> restored) {
    List<BackupItem.Offset> committed =
        site.read(RecoveryOperations.BACKUP, new NoParameters()).contents().offsets();
    for (Risk.Range expected : restored) {
      long found =
          committed.stream()
              .filter(it ->
                  it.group().equals(entry.name()) && it.partition().equals(expected.partition()))
              .mapToLong(BackupItem.Offset::offset)
              .findFirst()
              .orElse(UndoReference.NO_OFFSET);
      if (found != expected.from()) {
        throw new InvariantBroken(
            OffsetsReturn.class,
            "%s has the offset %d in %s after the restore of %s"
                .formatted(entry.name(), found, expected.partition(), entry));
      }
    }
  }
}
