package io.millrace.acceptance.year;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// What can happen in a year. Each operation begins and ends with all nodes running.
enum Operation {
  RESTART(Failures::restart, _ -> true, Upgrades.ROLLING),
  CRASH(Failures::crash, _ -> true, "operate/troubleshooting.md#After a crash"),
  POWER_CUT(Failures::cutPower, _ -> Shape.loopDisks(), "operate/troubleshooting.md#After a crash"),
  DELETION(Mistakes::deleteTopics, _ -> true, "operate/recovery.md#A topic was deleted"),
  TRIM(Mistakes::trim, _ -> true, "operate/recovery.md#A retention setting was mistyped"),
  RETENTION(
      Mistakes::shortenRetention,
      _ -> true,
      "operate/recovery.md#A retention setting was mistyped"),
  COMPACTION(Mistakes::compact, _ -> true, "operate/recovery.md#A retention setting was mistyped"),
  OFFSET_RESET(Mistakes::resetOffsets, _ -> true, "operate/trash.md#Trash"),
  DEAD_DISK(Failures::replaceDisk, _ -> true, "operate/recovery.md#Replace a disk"),
  DEAD_HOST(
      Failures::replaceHost,
      it -> it.offers("cluster init", "--replace"),
      "operate/maintenance.md#Replace a host"),
  LOST_FOLDER(Failures::loseFolder, _ -> true, "operate/recovery.md#A disk or folder is missing"),
  FULL_DISK(Failures::fillDisk, it -> it.shape.smallDisks(), "operate/disks.md#Free space"),
  DEAD_BROKER(Failures::loseBroker, _ -> true, "operate/balance.md#Repair"),
  DEAD_ZONE(Failures::loseZone, it -> it.shape.zones(), "operate/balance.md#Repair"),
  UNCLEAN_ELECTION(
      UncleanElection::run, _ -> true, "operate/recovery.md#A disk or folder is missing"),
  LOST_QUORUM(
      Disasters::loseQuorum,
      it -> it.primary.controllers().size() > 1,
      "operate/recovery.md#A majority of the controllers is lost"),
  NEW_BROKER(
      Scaling::grow, it -> it.primary.brokers().size() < 5, Scaling.ADD_A_BROKER, Scaling.BALANCE),
  DRAIN(Scaling::drain, it -> !Scaling.spareBrokers(it).isEmpty(), Scaling.REMOVE),
  NEW_PARTITION(Scaling::addPartitions, _ -> true, Scaling.BALANCE),
  BACKUP(Disasters::restoreBackup, _ -> true, "operate/backup.md#Backups"),

  /// Only once: afterwards the store has the backups of several clusters.
  LOST_CLUSTER(
      Disasters::loseCluster,
      it -> it.shape.tiered() && it.primary.name.equals("prod"),
      "operate/recovery.md#Everything is lost but the bucket"),
  DRILL(Links::drill, it -> it.mirror != null, Links.DRILL, Links.CREATE),
  FAILOVER(
      Links::failOver,
      it -> it.mirror != null,
      "operate/links.md#Disaster",
      Links.WAY_BACK,
      "operate/links.md#Side topics"),

  /// The first operation of a cluster that starts on the previous release.
  UPGRADE(Upgrades::upgrade, _ -> false, Upgrades.ROLLING),
  ROLLBACK(Upgrades::rollBack, it -> it.shape.previousRelease(), "operate/upgrade.md#Roll back"),
  NEW_PASSWORD(
      Credentials::changePassword,
      it -> it.shape.passwords(),
      "secure/authentication.md#Passwords"),
  REMOVED_USER(
      Credentials::removeUser,
      it -> it.offers("user remove", "--disconnect"),
      "secure/certificates.md#Remove a password user"),
  LEAKED_KEY(
      Credentials::revoke,
      it -> !it.shape.passwords() && it.offers("cert", "revoke"),
      Credentials.REVOKE),
  RENEWAL(
      Credentials::renew,
      it -> it.offers("cert", "revoke"),
      "operate/maintenance.md#Renew the certificates"),
  NEW_CA(
      Credentials::replaceCa,
      it -> (it.mirror == null || it.sharedName != null) && it.offers("cert ca", "retire"),
      "operate/maintenance.md#Replace the CA");

  interface Steps {
    void run(Site site, Runbook runbook) throws IOException;
  }

  /// The sections of the manual that it follows. Its steps get the first one.
  final List<String> sections;

  private final Steps steps;
  private final Predicate<Site> precondition;

  Operation(Steps steps, Predicate<Site> precondition, String... sections) {
    this.steps = steps;
    this.precondition = precondition;
    this.sections = List.of(sections);
  }

  static Operation draw(Site site) {
    return site.pick(
        Stream.of(values())
            .filter(it -> it.isPossible(site))
            .flatMap(it -> Collections.nCopies(it.weight(), it).stream())
            .toList());
  }

  boolean isPossible(Site site) {
    return precondition.test(site);
  }

  /// Higher for an operation that few shapes allow, or that has many variants.
  private int weight() {
    return switch (this) {
      case DRILL, FAILOVER, ROLLBACK -> 3;
      case FULL_DISK, DEAD_ZONE, LOST_CLUSTER, NEW_PASSWORD, LEAKED_KEY -> 2;
      case POWER_CUT, DELETION, DEAD_BROKER, UNCLEAN_ELECTION -> 2;
      default -> 1;
    };
  }

  void run(Site site) throws IOException {
    int failures = site.applications.producerFailures();
    steps.run(site, new Runbook(site, sections.getFirst()));
    if (isPlanned()) {
      site.applications.awaitWrites();
      assertThat(site.applications.producerFailures())
          .as("the producers' errors")
          .isEqualTo(failures);
    }
  }

  /// Maintenance, during which no producer may get an error.
  private boolean isPlanned() {
    return switch (this) {
      case RESTART, UPGRADE, ROLLBACK, NEW_BROKER, DRAIN, NEW_PARTITION, BACKUP, RENEWAL -> true;
      default -> false;
    };
  }
}
