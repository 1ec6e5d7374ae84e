package io.millrace.simulation.cluster;

import io.millrace.config.InvalidConfiguration;
import io.millrace.config.ModuleSettings;
import io.millrace.config.NodeConfig;
import io.millrace.metadata.format.FormatRequest;
import io.millrace.runtime.DiskStalledException;
import io.millrace.server.FormatOptions;
import io.millrace.server.Node;
import io.millrace.server.NodeAssembly;
import io.millrace.server.NodeStartException;
import io.millrace.simulation.audit.Timeline;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A Millrace node on one machine of the virtual world, across its incarnations.
///
/// States: down → starting → ready → down, and ready → stopping → down.
public final class SimulatedNode {

  /// Told of a node that cannot go on, or not start.
  public interface Misfortune {
    /// Returns whether that may happen now; else it ends the run.
    boolean allowed(SimulatedNode node);
  }

  /// Has the metadata log, whatever other directories there are.
  public static final Path METADATA_DIRECTORY = Path.of("/data");

  private static final String DIRECTORY_ID = "directory.id=";

  private final VirtualWorld world;
  private final String name;
  private final int id;
  private final TreeMap<String, String> original;
  private final TreeMap<String, String> properties;
  private FormatOptions format;
  private final Timeline timeline;
  private final Misfortune misfortune;
  private VirtualNode machine;
  private @Nullable NodeAssembly assembly;
  private boolean ready;
  private long readyNanos;
  private boolean stopping;
  private boolean stoppedCleanly = true;
  private long recoveredNanos = -1;
  private boolean retired;
  private boolean held;
  private @Nullable Path damaged;
  private boolean diskReplaced;
  private int rollbacks;
  private int replicaFetchers;
  private @Nullable String failure;
  private final ArrayDeque<DiskChange> diskChanges = new ArrayDeque<>();

  SimulatedNode(
      VirtualWorld world,
      String name,
      int id,
      Map<String, String> properties,
      FormatOptions format,
      Timeline timeline,
      Misfortune misfortune) {
    this.world = world;
    this.name = name;
    this.id = id;
    this.original = new TreeMap<>(properties);
    this.properties = new TreeMap<>(properties);
    this.format = format;
    this.timeline = timeline;
    this.misfortune = misfortune;
    this.machine = world.node(name);
  }

  /// What a sync of its disk takes: a good SSD's time where nothing is said.
  void syncNanos(long nanos) {
    machine.disk().faults().syncNanos(nanos);
  }

  public String name() {
    return name;
  }

  public int id() {
    return id;
  }

  int replicaFetchers() {
    return replicaFetchers;
  }

  /// The id in the disk's `meta.properties`; empty where there is none.
  public String directoryId() {
    String text =
        new String(
            machine.disk().peek(METADATA_DIRECTORY.resolve("meta.properties")),
            StandardCharsets.UTF_8);
    return text.lines()
        .filter(line -> line.startsWith(DIRECTORY_ID))
        .map(line -> line.substring(DIRECTORY_ID.length()))
        .findFirst()
        .orElse("");
  }

  /// The log directories that it can go on without.
  public List<Path> spareableDirectories() {
    return Arrays.stream(original.getOrDefault("log.dirs", "").split(",", -1))
        .map(Path::of)
        .filter(path -> !path.equals(METADATA_DIRECTORY))
        .toList();
  }

  /// The settings of its next start.
  public Map<String, String> properties() {
    return new TreeMap<>(properties);
  }

  @Nullable String property(String key) {
    return properties.get(key);
  }

  /// Its configuration, as offline commands see it.
  public FormatRequest formatRequest() {
    try {
      return Node.formatRequest(NodeConfig.parse(properties), format);
    } catch (InvalidConfiguration e) {
      throw new AssertionError("settings of the simulation", e);
    }
  }

  /// Applies a change to the disk just before the node next starts.
  public void beforeNextStart(DiskChange change) {
    diskChanges.add(change);
  }

  /// The last incarnation, alive or not.
  public VirtualNode machine() {
    return machine;
  }

  /// Whether a process runs, or is about to.
  public boolean isUp() {
    return assembly != null && machine.alive();
  }

  /// Whether it serves clients.
  public boolean isReady() {
    return ready && isUp() && !stopping;
  }

  /// Whether it has served clients since then.
  public boolean hasServedSince(long nanos) {
    return isReady() && readyNanos <= nanos;
  }

  /// Whether it has started since then, after an unclean end of its process.
  public boolean hasRecoveredSince(long nanos) {
    return recoveredNanos >= nanos;
  }

  /// The running node, null while it is down.
  public @Nullable NodeAssembly assembly() {
    return machine.alive() ? assembly : null;
  }

  /// The next start takes these settings beside those of the cluster; those of the last call no
  /// more.
  public void configure(Map<String, String> settings) {
    properties.clear();
    properties.putAll(original);
    properties.putAll(settings);
  }

  /// Boots the machine, and starts the node on it, unless it runs or is retired.
  public void start() {
    if (isUp() || retired || held) {
      return;
    }
    timeline.tell(name, "starts");
    recoveredNanos = stoppedCleanly ? recoveredNanos : world.nanos();
    stoppedCleanly = false;
    failure = null;
    machine = world.node(name);
    ready = false;
    stopping = false;
    VirtualNode incarnation = machine;

    try {
      NodeConfig config = NodeConfig.parse(properties);
      replicaFetchers =
          ModuleSettings.replication(config.values(), incarnation.loops().size()).fetchers();
      NodeAssembly made =
          new NodeAssembly(
              incarnation,
              config,
              format,
              name,
              (what, cause) -> onFault(incarnation, what, cause));
      assembly = made;
      incarnation
          .loops()
          .getFirst()
          .execute(() -> {
            while (!diskChanges.isEmpty()) {
              diskChanges.remove().applyTo(incarnation);
            }
            try {
              made.open(() -> onReady(incarnation));
              made.begin();
            } catch (NodeStartException e) {
              if (e.getCause() instanceof DiskStalledException) {
                // A real process opens its logs on the main thread, which waits for a slow disk.
                world.at(world.nanos() + 1_000_000_000L, this::start);
                incarnation.kill();
              } else {
                onFault(incarnation, "does not start", e);
              }
            }
          });
    } catch (InvalidConfiguration e) {
      throw new AssertionError("settings of the simulation", e);
    }
  }

  private void onReady(VirtualNode incarnation) {
    if (incarnation.equals(machine)) {
      ready = true;
      readyNanos = world.nanos();
      timeline.tell(name, "serves");
    }
  }

  /// In production the process ends and its supervisor starts it again.
  private void onFault(VirtualNode incarnation, String what, Throwable cause) {
    timeline.tell(name, "must stop: " + what + ": " + cause);
    failure = what + ": " + cause;
    if (!misfortune.allowed(this)) {
      throw new AssertionError("node " + name + " must stop: " + what, cause);
    }
    incarnation.kill();
  }

  /// Why the last process stopped itself or refused to start; null if it did not.
  public @Nullable String failure() {
    return failure;
  }

  /// Makes [#start] do nothing until [#release].
  public void hold() {
    held = true;
  }

  /// Ends [#hold], and starts the node.
  public void release() {
    held = false;
    start();
  }

  /// A node with the same id and settings that the cluster's invariants do not observe. It may stop
  /// itself.
  public SimulatedNode duplicateAt(String host) {
    Map<String, String> settings = new TreeMap<>(properties);
    settings.replaceAll((_, value) -> value.replace("//" + name + ":", "//" + host + ":"));
    return new SimulatedNode(world, host, id, settings, format, timeline, _ -> true);
  }

  /// Whether a fault has removed data of this log that the node has not regained yet.
  public boolean isDamaged(Path log) {
    return damaged != null && log.startsWith(damaged);
  }

  /// Whether that is true of any log.
  public boolean isDamaged() {
    return damaged != null;
  }

  /// @param directory contains the affected logs; null after their repair
  public void setDamaged(@Nullable Path directory) {
    damaged = directory;
  }

  /// Records that the whole cluster returned to an earlier state.
  public void onRollback() {
    rollbacks++;
  }

  /// Invariants discard their history when this number changes.
  public int rollbacks() {
    return rollbacks;
  }

  /// As `kill -9`: the page cache survives.
  public void kill() {
    ready = false;
    machine.kill();
  }

  /// The machine loses power: what was not synced may be gone.
  public void powerOff() {
    ready = false;
    machine.powerOff();
  }

  /// The process dies with the disk. The next start finds an empty one, as an operator would have
  /// it: told which cluster it belongs to, and to join the quorum under a new directory id.
  public void loseDisk() {
    kill();
    machine.disk().lose();
    diskReplaced = true;
    format = new FormatOptions(format.clusterId(), null, true, Map.of(), null);
    original.put("controller.quorum.auto.join.enable", "true");
    properties.put("controller.quorum.auto.join.enable", "true");
  }

  /// Whether [#loseDisk] was ever called.
  public boolean hasLostDisk() {
    return diskReplaced;
  }

  /// Sets the cluster id with which empty disks are formatted.
  public void formatWith(String clusterId) {
    format =
        new FormatOptions(
            clusterId, format.initialControllers(), format.noInitialControllers(), Map.of(), null);
  }

  /// A clean stop; the process ends once everything is closed.
  public void stop() {
    NodeAssembly running = assembly();
    if (running == null || !ready || stopping) {
      return;
    }
    stopping = true;
    VirtualNode incarnation = machine;
    running.stop(failure -> {
      timeline.tell(name, failure == null ? "has stopped" : "has stopped: " + failure);
      stoppedCleanly = failure == null;
      incarnation.kill();
    });
  }

  /// A clean stop, and nobody starts it again.
  public void retire() {
    retired = true;
    stop();
  }

  public boolean isStopping() {
    return stopping && isUp();
  }

  @Override
  public String toString() {
    return name + (isReady() ? " ready" : isUp() ? stopping ? " stopping" : " starting" : " down");
  }
}
