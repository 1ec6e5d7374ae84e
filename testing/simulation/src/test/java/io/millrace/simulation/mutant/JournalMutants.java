package io.millrace.simulation.mutant;

import static io.millrace.simulation.mutant.Edit.in;
import static io.millrace.simulation.mutant.Mutant.ONE_SYNCED;

import java.util.List;
import java.util.Set;

/// Bugs of a log directory's journal, and of what follows a failed sync.
final class JournalMutants {

  private static final String THREE =
      "nodes=3 durability=fsync seconds=20 " + Mutant.PLAIN + " faults=";

  private JournalMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of(
                "the journal overwrites groups before their trim",
                ONE_SYNCED + "none",
                in("log.journal.Journal", "hasRoom").returns(true),
                in("directories.DirectoryJournal", "beginTrim").isEmpty())
            .caught(1, Set.of("Violation: J4")),
        Mutant.of(
                "the journal's claim has no backup",
                ONE_SYNCED + "kill,cleanup",
                in("log.journal.Claim", "writeBackup").isEmpty())
            .caught(2, Mutant.LOST),
        Mutant.of(
                "the journal acknowledges more than it wrote",
                ONE_SYNCED + "power",
                in("log.journal.Coverage", "onJournaled").isOff("Extent.endOffset", 1))
            .caught(1, Set.of("DurableEndHolds", "Violation")),
        Mutant.of(
                "the journal acknowledges a group that it never wrote",
                ONE_SYNCED + "kill",
                in("log.journal.Journal", "commit").doesNotCall("DiskFile.write"))
            .caught(1, Set.of("DurableEndHolds")),
        Mutant.of(
                "the journal is not synced",
                ONE_SYNCED + "power",
                in("log.journal.Journal", "commit").doesNotCall("DiskFile.sync"))
            .caught(1, Mutant.LOST),
        Mutant.of(
                "the journal is not replayed",
                ONE_SYNCED + "power",
                in("log.journal.JournalReplay", "onEntry").isEmpty())
            .caught(1, Mutant.LOST),
        Mutant.of(
                "the journal is trimmed before segments are synced",
                ONE_SYNCED + "power",
                in("directories.FlushRound", "flush").doesNotCall("FlushQueue.flush"),
                in("directories.DirectoryJournal", "endTrim").takes("isEmpty", true))
            .caught(1, Mutant.LOST),
        Mutant.of(
                "the journal has no claim on what it takes",
                ONE_SYNCED + "power",
                in("log.journal.Claim", "create").returns(true))
            .caught(1, Mutant.LOST),
        Mutant.of(
                "a partial repair is acknowledged before its sync",
                THREE + "corrupt-journal",
                in("log.RangeWrite", "run").doesNotCall("DiskFile.sync"))
            .caught(17, Set.of("SyncedSurvives")),
        Mutant.of(
                "a start believes pages that a failed sync has lost",
                THREE + "disk-error",
                in("log.PartitionLog", "rewriteTail").isEmpty())
            .caught(14, Set.of("SyncedSurvives")));
  }
}
