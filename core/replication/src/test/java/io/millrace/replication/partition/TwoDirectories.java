package io.millrace.replication.partition;

import io.millrace.directories.FutureLogs;
import io.millrace.directories.LogDirectories;
import io.millrace.directories.LogDirectoriesConfig;
import io.millrace.log.LogEnvironment;
import io.millrace.log.LogReports;
import io.millrace.log.config.LogConfig;
import io.millrace.log.hosted.HostedLog;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.log.segment.CorruptRange;
import io.millrace.replication.limits.ReplicationQuotas;
import io.millrace.replication.move.DirectoryMoves;
import io.millrace.replication.state.LeaderState;
import io.millrace.replication.state.RoleChange;
import io.millrace.replication.state.TopicSettings;
import io.millrace.runtime.ShortageException;
import io.millrace.virtual.DiskFaults.Operation;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A broker with two log directories that leads one partition, of which it has the only replica.
/// The metadata has it in the first directory until it is told otherwise.
public final class TwoDirectories extends QuietHost {

  public static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 2), 0, "orders");
  public static final Path FIRST = Path.of("/first");
  public static final Path SECOND = Path.of("/second");

  private static final long PATIENCE_NANOS = 60_000_000_000L;
  private static final int BROKER = 1;

  /// What a reader looks batches up with.
  private static final int LOOKUP_BYTES = 4096;

  private final VirtualWorld world;
  private final LogConfig config;
  public final VirtualNode node;
  int brokerWithOfflineDirectory = -1;
  final LogDirectories directories;
  public final ReplicationQuotas quotas;
  public final DirectoryMoves moves;
  public final List<Uuid> reported = new ArrayList<>();
  final List<CorruptRange> repairs = new ArrayList<>();
  final List<String> roles = new ArrayList<>();

  /// What was asked of the disk under the guard of the partition led last, and may take long.
  final List<String> waited = new ArrayList<>();

  @Nullable Partition partition;
  boolean hearsOfMetadata = true;
  LogDirectories.DiskStep beforeMaintenance = () -> {};
  public boolean storesLogStarts = true;

  /// Boots the machine with what its disk has kept.
  ///
  /// @param placed where the metadata has the replica
  public TwoDirectories(VirtualWorld world, LogConfig config, Path placed) throws IOException {
    super(world.clock());
    this.world = world;
    this.config = config;
    this.node = world.node("broker");
    identify(FIRST);
    identify(SECOND);
    directories =
        LogDirectories.open(
            node,
            new LogDirectoriesConfig(List.of(FIRST, SECOND), BROKER),
            (_, cause) -> {
              throw new UncheckedIOException(cause);
            });
    quotas = new ReplicationQuotas(node.clock(), settings());
    LogEnvironment environment = new LogEnvironment(node, LogReports.NONE);
    moves =
        new DirectoryMoves(
            directories,
            environment,
            quotas.directories(),
            node.loops().getFirst(),
            moved -> reported.add(moved.hosted().directory().id()));
    Uuid home = idOf(placed);
    boolean[] loaded = new boolean[1];
    directories.load(
        environment,
        _ -> config,
        (tp, _, directory) ->
            directory.id().equals(home) || directories.futures().hasLeft(home, tp),
        node.loops().getFirst(),
        (_, _) -> loaded[0] = true);
    world.runUntil(() -> loaded[0], PATIENCE_NANOS);
    host(environment, home);
  }

  private void host(LogEnvironment environment, Uuid home) throws IOException {
    Partition made = lead(ID, environment, home);
    partition = made;
    for (FutureLogs.Found found : directories.futures().takeFound()) {
      moves.resume(made, found);
    }
  }

  /// Leads another partition of the topic, in the first directory.
  public Partition leadAnother(int index) throws IOException {
    TopicIdPartition id = new TopicIdPartition(ID.topicId(), index, ID.topic());
    return lead(id, new LogEnvironment(node, LogReports.NONE), idOf(FIRST));
  }

  private Partition lead(TopicIdPartition id, LogEnvironment environment, Uuid home)
      throws IOException {
    LogDirectory first = java.util.Objects.requireNonNull(directories.directory(home));
    HostedLog hosted = directories.log(id.topicPartition());
    if (hosted == null) {
      hosted = directories.create(environment, id.topicPartition(), id.topicId(), first, config);
    }
    Partition made = new Partition(id, BROKER, hosted, hosted.log().logEndOffset(), this);
    directories.attach(id.topicPartition(), made);
    node.disk()
        .witness((kind, path, bytes) -> {
          boolean waits =
              kind == Operation.SYNC || (kind == Operation.READ && bytes > LOOKUP_BYTES);
          if (waits && made.isGuarded()) {
            waited.add(kind + " " + path);
          }
        });
    int[] alone = {BROKER};
    made.transitions()
        .apply(new LeaderState(BROKER, 0, 0, alone, alone, false), new TopicSettings(config, 1));
    return made;
  }

  private void identify(Path path) throws IOException {
    Path meta = path.resolve("meta.properties");
    if (!node.disk().exists(meta)) {
      node.disk().createDirectories(path);
      String identity = "version=1\nnode.id=1\ndirectory.id=" + idOf(path) + "\n";
      node.disk().replace(meta, identity.getBytes(StandardCharsets.UTF_8));
      node.disk().syncDirectory(Path.of("/"));
    }
  }

  public static Uuid idOf(Path path) {
    return new Uuid(7, path.toString().length());
  }

  public Partition partition() {
    return java.util.Objects.requireNonNull(partition);
  }

  /// Begins the move to the second directory.
  public void move() {
    moves.start(partition(), java.util.Objects.requireNonNull(directories.directory(idOf(SECOND))));
  }

  public void measureSpace() throws IOException {
    for (LogDirectory directory : directories.directories()) {
      directories.of(directory).space().measure(node.disk(), node.clock().nanos(), 0);
    }
  }

  public boolean hasMoved() {
    return partition().hosted().directory().path().equals(SECOND);
  }

  public void awaitMoved() {
    world.runUntil(this::hasMoved, PATIENCE_NANOS);
  }

  /// The partition's folders, but those on their way out.
  public List<String> folders() throws IOException {
    List<String> found = new ArrayList<>();
    for (Path path : List.of(FIRST, SECOND)) {
      for (String name : node.disk().list(path)) {
        if (name.startsWith("orders-0") && !name.endsWith("-delete")) {
          found.add(path.resolve(name).toString());
        }
      }
    }
    return found;
  }

  @Override
  public ReplicationQuotas quotas() {
    return quotas;
  }

  @Override
  public boolean isDirectoryOffline(TopicIdPartition partition, int brokerId) {
    return brokerId == brokerWithOfflineDirectory;
  }

  @Override
  public boolean hearsOfMetadata() {
    return hearsOfMetadata;
  }

  @Override
  public void onRoleChange(RoleChange change) {
    roles.add(change.toString());
  }

  @Override
  public void requestFlush(Partition from) {
    directories.requestFlush(from.topicPartition());
  }

  @Override
  public void storeLogStart(Partition from) {
    if (storesLogStarts) {
      from.deletions().onLogStartStored(from.logStartOffset());
    }
  }

  @Override
  public void onDiskFailure(Partition from, IOException cause) {
    if (!(cause instanceof ShortageException)) {
      throw new UncheckedIOException(cause);
    }
  }

  @Override
  public void maintain(Partition from, LogDirectories.DiskStep step) throws IOException {
    beforeMaintenance.run();
    directories.maintain(from.topicPartition(), step);
  }

  @Override
  public void repair(Partition partition, CorruptRange range) {
    repairs.add(range);
  }

  /// A broker with write caching, whose partition is in [#FIRST].
  public static TwoDirectories start(VirtualWorld world) {
    try {
      return new TwoDirectories(world, Assigned.CACHING, FIRST);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
