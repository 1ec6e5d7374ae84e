package io.millrace.server;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Lists every class that may call a method which removes records. Any other class needs a reason
/// in `RecordRemoval` or `Garbage`.
class RemovalArchitectureTest {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .withImportOption(location -> !location.contains("-tests.jar"))
          .importPackages("io.millrace");

  /// The metadata log belongs to Raft. `DirectoryMove` and `Staging` change copies that are not
  /// replicas yet.
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          PartitionLog;   incrementLogStartOffset;        RecordRemoval MetadataRetention
          PartitionLog;   truncateTo;                     RecordRemoval MetadataLog Staging
          PartitionLog;   truncateFullyAndStartAt;        RecordRemoval MetadataLog DirectoryMove
          Tierable;       beginBehind;                    RecordRemoval DirectoryMove
          LogTruncation;  to|fullyTo|behind;              PartitionLog Tierable
          LogOffsets;     beginTruncation|truncateTo;     LogTruncation
          LogOffsets;     moveStart;                      PartitionLog LogHead LogTruncation
          Segment;        markDeleted;                    Retention Compactable StoredLog
          Segment;        truncateToPosition;             LogTruncation
          StoredLog;      deleteNow;                      LogTruncation LogRecovery
          Compactable;    exchange;                       SegmentWriter SegmentRefill
          LogDirectories; delete;                         ReplicaLogs
          FolderRemoval;  removeFolders?|removeAtOnce;    LogDeletion FutureLogs TrashDuty
          SegmentStore;   delete|deletePartition;         Collector
          StoreMetadata;  deleteObjects;                  Collector
          """)
  void onlyTheseClassesRemoveRecords(String owner, String methods, String callers) {
    Stream<String> found =
        CLASSES.stream()
            .flatMap(type -> type.getAccessesFromSelf().stream())
            .filter(access ->
                access.getName().matches(methods)
                    && !access.getOriginOwner().equals(access.getTargetOwner())
                    && access
                        .getTargetOwner()
                        .isAssignableTo(
                            describe(owner, type -> type.getSimpleName().equals(owner))))
            .map(access -> access.getOriginOwner().getSimpleName());

    assertThat(found.distinct()).containsExactlyInAnyOrder(callers.split(" "));
  }
}
