package io.millrace.acceptance.year;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Smoke;
import io.millrace.acceptance.harness.Suite;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

/// Every runbook needs an [Operation], or another test that covers it. A runbook is a section of
/// `recovery.md`, or a section of another page for operators that has a numbered list, or a command
/// with `--execute` in a code block.
@Smoke
class RunbookCoverageTest {
  private static final Pattern STEPS = Pattern.compile("(?m)^(1\\. |millrace .* --execute)");

  /// Each line has a section, and the class of the test that covers it.
  private static final Map<String, String> OTHER_TESTS =
      Utils.parseMap(
          """
          operate/active-active.md#Add a region = WorkerScenes
          operate/active-active.md#Lose a region = ActiveActiveTest
          operate/active-active.md#Run a drill = ActiveActiveTest
          operate/active-active.md#Set up = ActiveActiveTest
          operate/active-active.md#Start from topics without a prefix = StreamsWorkerTest
          operate/disks.md#A disk is full = FullDiskTest
          operate/links.md#The lease = LeaseScenes
          operate/maintenance.md#Rebuild a lost directory = MaintenanceTest
          operate/recovery.md#A replica was restored = RestoredReplicaTest
          operate/recovery.md#Corrupt data = RotTest
          operate/recovery.md#Recover an unlisted log = NodeIdentityTest
          operate/recovery.md#Restore the metadata = NodeIdentityTest
          operate/teams.md#A team applies its own files = TeamsPageTest
          operate/teams.md#Declare the teams = TeamsPageTest
          operate/teams.md#Find and remove drift = TeamsPageTest
          operate/tiered-storage.md#Missing keys = MissingKeysTest
          operate/tiered-storage.md#Restore a lost cluster = S3Test
          operate/tiered-storage.md#Test a restore = OwnershipTest
          operate/tiered-storage.md#Undo a takeover = BackupScenes
          operate/monitoring.md#Monitoring = BoardsTest
          operate/upgrade.md#Feature levels = MetadataVersionsTest
          secure/acls.md#ACLs = YearTest
          secure/cluster.md#Secure a running cluster = SecuredClusterTest
          secure/two-clusters.md#3. Create the link, and read the plan = MaintenanceTest
          start/install.md#The service = SystemdTest
          start/migrate-from-kafka.md#By link, from a running cluster = KafkaSourceTest
          start/migrate-from-kafka.md#In place, one node = InPlaceTest\
          """,
          " = ",
          "\n");

  /// Their lists are not steps to follow.
  private static final Set<String> DESCRIPTIONS =
      Set.of(
          "operate/balance.md#The balancer",
          "operate/recovery.md#Recovery",
          "operate/failure-detection.md#A restarted broker",
          "operate/trash.md#Limits",
          "secure/cluster.md#Secure a new cluster");

  private final Map<String, String> sections = Runbook.sections();
  private final List<String> listed =
      Stream.concat(
              Stream.of(Operation.values()).flatMap(it -> it.sections.stream()),
              Stream.concat(OTHER_TESTS.keySet().stream(), DESCRIPTIONS.stream()))
          .toList();

  @Test
  void everyRunbookHasAnOperationOrNamesItsTest() {
    assertThat(sections.keySet())
        .filteredOn(
            it -> it.startsWith("operate/recovery.md") || STEPS.matcher(sections.get(it)).find())
        .isNotEmpty()
        .filteredOn(it -> !listed.contains(it))
        .as("runbooks that need an Operation, or a line in OTHER_TESTS")
        .isEmpty();
  }

  @Test
  void theListedSectionsAndTestsExist() {
    assertThat(listed).filteredOn(it -> !sections.containsKey(it)).isEmpty();
    Set<String> files =
        Stream.of("src/test/java", "../simulation/src/test/java")
            .flatMap(it -> Suite.walk(Suite.basedir().resolve(it)))
            .map(it -> it.getFileName().toString())
            .collect(toSet());
    assertThat(OTHER_TESTS.values()).filteredOn(it -> !files.contains(it + ".java")).isEmpty();
  }
}
