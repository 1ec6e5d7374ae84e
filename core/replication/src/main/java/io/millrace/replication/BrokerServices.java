package io.millrace.replication;

import io.millrace.directories.LogDirectories;
import io.millrace.log.LogEnvironment;
import io.millrace.log.history.TruncationDriver.Saved;
import io.millrace.log.history.TruncationReason;
import io.millrace.log.hosted.OwnedLog;
import io.millrace.log.segment.CorruptRange;
import io.millrace.metadata.broker.Lease;
import io.millrace.metadata.config.Capability;
import io.millrace.peer.Peers;
import io.millrace.replication.fetcher.FetcherHost;
import io.millrace.replication.hosted.LogStarts;
import io.millrace.replication.hosted.ReplicaPlacement;
import io.millrace.replication.hosted.RoleLog;
import io.millrace.replication.lease.LeaderLease;
import io.millrace.replication.limits.ReplicationQuotas;
import io.millrace.replication.limits.ReplicationSettings;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.ReplicaHost;
import io.millrace.replication.region.RegionLinks;
import io.millrace.replication.repair.CorruptionRepairs;
import io.millrace.replication.repair.TailCopies;
import io.millrace.replication.report.ControllerReports;
import io.millrace.replication.state.Reachability;
import io.millrace.replication.state.RoleChange;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Workers;
import io.millrace.runtime.World;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.ClusterImage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/// What the broker does for its partitions and their fetchers: syncs, repairs, reports to the
/// controller, and what it knows of other brokers. Any thread.
final class BrokerServices implements ReplicaHost, FetcherHost {

  private final int brokerId;
  private final LogDirectories directories;
  private final LogEnvironment environment;
  private final ReplicationSettings replication;
  private final ReplicationQuotas quotas;
  private final Peers peers;
  private final LongSupplier brokerEpoch;
  private final ControllerReports reports;
  private final CorruptionRepairs repairs;
  private final TailCopies tailCopies;
  private final LogStarts logStarts;
  private final RegionLinks links;
  private final Lease metadataLease;
  private final LeaderLease lease;
  private final RoleLog roles = new RoleLog();
  private final Queue<Partition> ticking = new ConcurrentLinkedQueue<>();
  private volatile ClusterImage cluster = ClusterImage.EMPTY;
  private volatile TopicsImage topics = TopicsImage.EMPTY;

  /// @param hosted the partition on this broker, null when there is none
  BrokerServices(
      int brokerId,
      LogDirectories directories,
      LogEnvironment environment,
      ReplicationSettings replication,
      Peers peers,
      LongSupplier brokerEpoch,
      Lease session,
      ControllerReports reports,
      EventLoop reportLoop,
      Function<TopicPartition, @Nullable Partition> hosted,
      Runnable recheckFollowers) {
    this.brokerId = brokerId;
    this.directories = directories;
    this.environment = environment;
    this.replication = replication;
    this.quotas = new ReplicationQuotas(environment.world().clock(), replication);
    this.peers = peers;
    this.brokerEpoch = brokerEpoch;
    this.reports = reports;
    this.repairs =
        new CorruptionRepairs(
            this, hosted, directories.scrubber().figures(), directories.compactor());
    directories.scrubber().listen(repairs);
    this.tailCopies = new TailCopies(this);
    Runnable recheck = () -> reportLoop.execute(recheckFollowers);
    this.links = new RegionLinks(this, environment.world().controlLoop(), recheck);
    this.metadataLease = new Lease(replication.metadataPatienceNanos());
    this.lease = new LeaderLease(this, session, metadataLease, links::isRemote, recheck);
    this.logStarts = new LogStarts(directories, reportLoop);
  }

  /// Called before the partitions follow the image.
  void onImage(MetadataImage image) {
    if (cluster != image.cluster()) {
      directories
          .compactor()
          .keepMemberRecords(Capability.COMPACTED_MEMBERS.refusal(image, _ -> false).isPresent());
    }
    cluster = image.cluster();
    topics = image.topics();
  }

  /// All partitions have followed the metadata.
  void onNews() {
    long now = nanos();
    metadataLease.renew(now, now);
  }

  /// Whether the metadata has the registration of this incarnation.
  boolean isRegistered() {
    BrokerRegistration registration = cluster.broker(brokerId);
    return registration != null && registration.epoch() == brokerEpoch();
  }

  @Override
  public void requestTick(Partition partition) {
    ticking.add(partition);
  }

  /// Skips the leaders that are idle. For one periodic caller.
  void tickLeaders() {
    for (int due = ticking.size(); due > 0; due--) {
      Partition partition = ticking.remove();
      if (partition.transitions().onTick()) {
        ticking.add(partition);
      }
    }
  }

  @Override
  public Workers slowAppends(Partition partition) {
    return partition.slowAppends(directories);
  }

  RegionLinks links() {
    return links;
  }

  @Override
  public @Nullable String regionOf(int broker) {
    return links.regionOf(broker);
  }

  @Override
  public @Nullable String rackOf(int broker) {
    return links.rackOf(broker);
  }

  @Override
  public Reachability reachability(int broker) {
    return links.reachability(broker);
  }

  CorruptionRepairs repairs() {
    return repairs;
  }

  /// Where changes of roles are written.
  RoleLog roles() {
    return roles;
  }

  @Override
  public ReplicationSettings settings() {
    return replication;
  }

  @Override
  public ReplicationQuotas quotas() {
    return quotas;
  }

  @Override
  public long nanos() {
    return environment.world().clock().nanos();
  }

  @Override
  public boolean mayJoinIsr(int broker, long epoch) {
    BrokerRegistration registration = cluster.broker(broker);
    return registration != null
        && !registration.fenced()
        && !registration.inControlledShutdown()
        && (epoch == -1 || epoch == registration.epoch());
  }

  @Override
  public boolean isDirectoryOffline(TopicIdPartition id, int broker) {
    BrokerRegistration registration = cluster.broker(broker);
    PartitionRegistration partition = topics.getPartition(id.topicId(), id.partition());
    return registration != null
        && partition != null
        && !registration.hasOnlineDir(ReplicaPlacement.of(partition, broker).directory());
  }

  @Override
  public boolean hearsOfMetadata() {
    return !metadataLease.isExpired(nanos());
  }

  @Override
  public boolean hasCurrentMetadata() {
    return metadataLease.isHeld(nanos());
  }

  LeaderLease lease() {
    return lease;
  }

  @Override
  public boolean holdsLease() {
    return lease.isHeld();
  }

  @Override
  public boolean mayHaveTakenOver(int follower, long lagNanos) {
    return lease.mayHaveTakenOver(follower, lagNanos);
  }

  @Override
  public boolean isReplaced(TopicPartition partition, int leaderEpoch) {
    return lease.isReplaced(partition, leaderEpoch);
  }

  @Override
  public boolean isShuttingDown() {
    return cluster.broker(brokerId) instanceof BrokerRegistration self
        && self.inControlledShutdown();
  }

  @Override
  public World world() {
    return environment.world();
  }

  @Override
  public Peers peers() {
    return peers;
  }

  @Override
  public int brokerId() {
    return brokerId;
  }

  @Override
  public long brokerEpoch() {
    return brokerEpoch.getAsLong();
  }

  @Override
  public @Nullable Address addressOf(int broker) {
    BrokerRegistration registration = cluster.broker(broker);
    Endpoint endpoint =
        registration == null ? null : registration.listeners().get(peers.listener());
    return endpoint == null
        ? null
        : new Address(endpoint.host(), endpoint.port(), registration.epoch());
  }

  @Override
  public void onRoleChange(RoleChange change) {
    roles.add(change);
  }

  @Override
  public void onProposal(Partition partition) {
    reports.onProposal(partition);
  }

  @Override
  public void maintain(Partition partition, LogDirectories.DiskStep step) throws IOException {
    directories.maintain(partition.topicPartition(), step);
  }

  @Override
  public void requestFlush(Partition partition) {
    directories.requestFlush(partition.topicPartition());
  }

  @Override
  public void storeLogStart(Partition partition) {
    logStarts.request(partition);
  }

  @Override
  public void onDiskFailure(Partition partition, IOException cause) {
    directories.fail(partition.hosted().directory(), cause);
  }

  @Override
  public void suspect(Partition partition, long offset) {
    directories.scrubber().suspect(partition.topicPartition(), offset);
  }

  @Override
  public void repair(Partition partition, CorruptRange range) {
    repairs.onDamage(partition, range);
  }

  @Override
  public void compareLogs(Partition partition) {
    tailCopies.watch(partition);
  }

  @Override
  public @Nullable Saved saveTail(Partition partition, long offset, TruncationReason reason)
      throws IOException {
    var source = new OwnedLog(partition.hosted(), partition);
    @Nullable Saved[] saved = new Saved[1];
    maintain(partition, () -> saved[0] = directories.trash().saveTail(source, offset, reason));
    return saved[0];
  }

  @Override
  public int uncleanEpoch(TopicIdPartition partition) {
    return directories.trash().uncleanEpoch(partition);
  }

  @Override
  public void afterStep(Runnable task) {
    world().workers().execute(task);
  }
}
