package io.millrace.toolkit.doctor;

import io.millrace.log.inspect.DirectoryInspection;
import io.millrace.log.inspect.DirectoryReport;
import io.millrace.log.inspect.Finding;
import io.millrace.log.inspect.PartitionReport;
import io.millrace.metadata.controller.OutdatedSettings;
import io.millrace.metadata.format.DirectoryChecks;
import io.millrace.metadata.format.MetaPropertiesFile;
import io.millrace.metadata.raft.MetadataLog;
import io.millrace.metadata.raft.QuorumStateFile;
import io.millrace.metadata.stored.Admission;
import io.millrace.metadata.stored.StoredImage;
import io.millrace.metadata.stored.StoredQuorum;
import io.millrace.metadata.table.TableRegistry;
import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.DirectoryId;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.raft.ElectionState;
import org.jspecify.annotations.Nullable;

/// What the doctor sees in a node's directories, gathered.
public final class Examination {
  private final Disk disk;
  private final List<Path> directories;
  private final List<DirectoryReport> reports = new ArrayList<>();
  private final List<Finding> findings = new ArrayList<>();
  private final List<String> refusals = new ArrayList<>();
  private final Map<Path, MetaPropertiesFile> owners = new LinkedHashMap<>();
  private @Nullable Path metadataDirectory;
  private @Nullable StoredQuorum quorum;
  private @Nullable ElectionState vote;
  private @Nullable MetadataImage image;

  private Examination(Disk disk, List<Path> directories) {
    this.disk = disk;
    this.directories = directories;
  }

  /// Looks at the directories of one node.
  ///
  /// @param progress told of every folder before it is read
  public static Examination of(Disk disk, List<Path> directories, Consumer<Path> progress)
      throws IOException {
    var examination = new Examination(disk, directories);
    examination.readOwners();
    examination.readMetadata();
    for (Path directory : directories) {
      examination.reports.add(DirectoryInspection.of(disk, directory, progress));
    }
    examination.compare();
    return examination;
  }

  private void readOwners() {
    refusals.addAll(DirectoryChecks.problems(disk, directories, owners::put));
  }

  private void readMetadata() {
    for (Path directory : directories) {
      if (disk.isDirectory(directory.resolve(MetadataLog.FOLDER))) {
        metadataDirectory = directory;
      }
    }
    Path directory = metadataDirectory;
    if (directory == null) {
      return;
    }
    readVote(directory.resolve(MetadataLog.FOLDER).resolve(QuorumStateFile.NAME));
    List<String> unserved = List.of();
    try {
      StoredQuorum stored = StoredQuorum.read(disk, directory);
      quorum = stored;
      if (stored.extent().unreadBytes() > 0) {
        findings.add(
            new Finding(
                Finding.Severity.MENDED,
                directory.resolve(MetadataLog.FOLDER),
                "%d bytes after offset %d are not a complete batch: a torn tail is truncated, damage in the"
                        .formatted(stored.extent().unreadBytes(), stored.extent().endOffset() - 1)
                    + " middle stops the start"));
      }
      unserved = Admission.problems(stored, directory, true, true);
      unserved.stream().filter(it -> !refusals.contains(it)).forEach(refusals::add);
      image = StoredImage.read(disk, directory);
    } catch (IOException e) {
      Path folder = directory.resolve(MetadataLog.FOLDER);
      findings.add(
          unserved.isEmpty()
              ? damage(folder, String.valueOf(e.getMessage()))
              : new Finding(
                  Finding.Severity.NOTE,
                  folder,
                  "is valid but too new for this version, so the partition folders are not"
                      + " compared with it"));
    }
  }

  private void findOutdatedSettings(MetadataImage metadata) {
    metadata
        .configs()
        .resourceData()
        .forEach((resource, settings) -> {
          if (resource.type() == ConfigResource.Type.TOPIC
              && !TableRegistry.isStoredName(resource.name())) {
            OutdatedSettings.of(settings.toMap())
                .forEach((name, value) ->
                    findings.add(
                        new Finding(
                            Finding.Severity.NOTE,
                            directories.getFirst(),
                            "topic %s has %s=%s, which still applies but is no longer a valid setting"
                                .formatted(resource.name(), name, value))));
          }
        });
  }

  private void readVote(Path file) {
    try {
      vote = QuorumStateFile.read(disk, file).orElse(null);
    } catch (IOException e) {
      findings.add(
          damage(
              file,
              e.getMessage()
                  + ": the node cannot start. If it is the only voter, delete the file. Otherwise"
                  + " it could vote twice in one epoch: remove it from the quorum, empty its"
                  + " metadata directory and let it join again"));
    }
  }

  /// Holds the folders against the metadata.
  private void compare() {
    MetadataImage metadata = image;
    Map<TopicPartition, Path> seen = new LinkedHashMap<>();
    for (DirectoryReport directory : reports) {
      for (PartitionReport partition : directory.partitions()) {
        Path twin = seen.putIfAbsent(partition.partition(), partition.folder());
        if (twin != null) {
          findings.add(
              damage(
                  partition.folder(),
                  "duplicates the partition folder in " + twin + ": the node cannot start"));
        }
        if (metadata != null && !metadata.isEmpty()) {
          compare(metadata, directory.path(), partition);
        }
      }
    }
    if (metadata != null) {
      findOutdatedSettings(metadata);
    }
    if (metadata != null && !owners.isEmpty()) {
      findMissing(metadata, owners.values().iterator().next().nodeId(), seen);
    }
  }

  private void compare(MetadataImage metadata, Path directory, PartitionReport found) {
    TopicImage topic = metadata.topics().getTopic(found.partition().topic());
    PartitionRegistration partition =
        topic == null ? null : topic.partitions().get(found.partition().partition());
    boolean other =
        topic != null
            && !found.topicId().equals(Uuid.ZERO_UUID)
            && !found.topicId().equals(topic.id());
    MetaPropertiesFile owner = owners.get(directory);
    if (topic == null || other) {
      findings.add(
          mended(
              found.folder(),
              (other
                      ? "belongs to an earlier topic of this name (id " + found.topicId() + ")"
                      : "belongs to a topic that is not in the metadata")
                  + " and is renamed to -stray"));
    } else if (partition == null || (owner != null && !hosts(partition, owner))) {
      findings.add(
          mended(
              found.folder(),
              "is not assigned to this directory by the metadata and is renamed to -stray"));
    }
  }

  private static boolean hosts(PartitionRegistration partition, MetaPropertiesFile owner) {
    for (int i = 0; i < partition.replicas.length; i++) {
      if (partition.replicas[i] == owner.nodeId()) {
        Uuid assigned = partition.directories[i];
        return DirectoryId.reserved(assigned) || assigned.equals(owner.directoryId());
      }
    }
    return false;
  }

  private void findMissing(MetadataImage metadata, int nodeId, Map<TopicPartition, Path> seen) {
    metadata
        .topics()
        .topicsByName()
        .forEach((name, topic) ->
            topic
                .partitions()
                .forEach((number, partition) -> {
                  TopicPartition id = new TopicPartition(name, number);
                  boolean here = false;
                  for (int replica : partition.replicas) {
                    here |= replica == nodeId;
                  }
                  if (here && !seen.containsKey(id)) {
                    boolean only = partition.replicas.length == 1;
                    findings.add(
                        new Finding(
                            Finding.Severity.NOTE,
                            directories.getFirst().resolve(id.toString()),
                            "is missing although the metadata assigns it to this node: it starts"
                                + (only ? " empty" : " empty and is copied from its leader")));
                  }
                }));
  }

  private static Finding damage(Path path, String what) {
    return new Finding(Finding.Severity.DAMAGE, path, what);
  }

  private static Finding mended(Path path, String what) {
    return new Finding(Finding.Severity.MENDED, path, what);
  }

  public List<DirectoryReport> reports() {
    return reports;
  }

  /// All of them: first those of the node, then of each directory and its partitions.
  public List<Finding> findings() {
    List<Finding> all = new ArrayList<>(findings);
    for (DirectoryReport report : reports) {
      all.addAll(report.findings());
      report.partitions().forEach(partition -> all.addAll(partition.findings()));
    }
    return all;
  }

  /// Why a start would stop; empty when it would not.
  public List<String> refusals() {
    return refusals;
  }

  public Map<Path, MetaPropertiesFile> owners() {
    return owners;
  }

  public @Nullable StoredQuorum quorum() {
    return quorum;
  }

  /// Whom this node took for the quorum's leader, or voted for, last; null where it never did.
  public @Nullable ElectionState vote() {
    return vote;
  }

  /// Whether the next start looks at headers only, in whatever it walks.
  public boolean walksHeadersOnly() {
    return walked().stream().allMatch(PartitionReport::headersOnly);
  }

  /// Logs that the next start walks.
  public List<PartitionReport> walked() {
    return reports.stream()
        .flatMap(report -> report.partitions().stream())
        .filter(partition -> partition.walkedBytes() > 0)
        .toList();
  }

  public boolean isSound() {
    return refusals.isEmpty()
        && findings().stream().noneMatch(it -> it.severity() == Finding.Severity.DAMAGE);
  }
}
