package io.millrace.simulation;

import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.model.ClientHistory;
import io.millrace.virtual.DiskObserver;
import io.millrace.virtual.VirtualDisk;
import io.millrace.virtual.VirtualWorld;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Follows one record through a run: its acknowledgement, each file and object that holds it, and
/// the code that adds or removes each copy.
///
/// This costs a search per write. Runs are deterministic, so only the repetition of a failed run
/// pays for it.
final class RecordHistory implements DiskObserver {
  private static final int MAX_FRAMES = 6;
  private static final Path ROOT = Path.of("/");

  private record Event(long nanos, String where, String text) {}

  private final String value;
  private final VirtualWorld world;
  private final Supplier<Stream<ClientHistory>> clients;
  private final List<Event> events = new ArrayList<>();

  /// By machine or store.
  private final Map<String, Set<Path>> copies = new TreeMap<>();

  private @Nullable RecordPattern pattern;

  RecordHistory(String value, VirtualWorld world, Supplier<Stream<ClientHistory>> clients) {
    this.value = value;
    this.world = world;
    this.clients = clients;
  }

  private Optional<ClientHistory> producer() {
    return clients.get().filter(it -> it.keyOf(value) != null).findFirst();
  }

  private boolean isIn(byte[] content) {
    if (pattern == null) {
      pattern =
          producer()
              .map(it -> it.keyOf(value))
              .map(key -> new RecordPattern(key, value))
              .orElse(null);
    }
    return pattern != null && pattern.isIn(content);
  }

  @Override
  public void onChange(VirtualDisk disk, String operation, List<Path> paths) {
    Set<Path> known = copies.getOrDefault(disk.name(), Set.of());
    for (Path path : paths) {
      Set<Path> before = new TreeSet<>(known);
      before.removeIf(it -> !it.startsWith(path));
      if (!before.equals(search(disk, path))) {
        // The change also applies to the other hard links of a file.
        update(disk.name(), search(disk, ROOT), operation + " by " + callers());
        return;
      }
    }
  }

  private Set<Path> search(VirtualDisk disk, Path path) {
    return Stream.concat(Stream.of(path), disk.filesBelow(path).stream())
        .filter(file -> isIn(disk.peek(file)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  void onObjectChange(String cluster, String key, Bucket.@Nullable Stored object) {
    String store = cluster + " store";
    Set<Path> now = new TreeSet<>(copies.getOrDefault(store, Set.of()));
    now.remove(Path.of(key));
    if (object != null && isIn(Utils.toArray(object.content()))) {
      now.add(Path.of(key));
    }
    update(store, now, object == null ? "delete" : "upload by " + object.writer().name());
  }

  private void update(String where, Set<Path> now, String cause) {
    Set<Path> before = Objects.requireNonNullElse(copies.put(where, now), Set.of());
    String change =
        Stream.concat(
                before.stream().filter(it -> !now.contains(it)).map(it -> "- " + it),
                now.stream().filter(it -> !before.contains(it)).map(it -> "+ " + it))
            .collect(Collectors.joining(" "));
    if (!change.isEmpty()) {
      events.add(new Event(world.nanos(), where, change + ": " + cause));
    }
  }

  /// The innermost method of each class that the running event has on its stack.
  private static String callers() {
    Set<String> seen = new HashSet<>(Set.of(RecordHistory.class.getName()));
    return Stream.of(new Throwable().getStackTrace())
        .takeWhile(it -> !it.getClassName().equals("io.millrace.virtual.Scheduler"))
        .filter(it -> it.getClassName().matches("io\\.millrace\\.(?!virtual\\.).*"))
        .filter(it -> seen.add(it.getClassName()))
        .limit(MAX_FRAMES)
        .map(it ->
            it.getClassName().replaceFirst(".*\\.", "")
                + "."
                + it.getMethodName()
                + ":"
                + it.getLineNumber())
        .collect(Collectors.joining(" < "));
  }

  List<String> lines() {
    List<Event> all = new ArrayList<>();
    producer()
        .ifPresent(
            it -> it.describe(value, (nanos, text) -> all.add(new Event(nanos, "client", text))));
    all.addAll(events);
    all.sort(Comparator.comparingLong(Event::nanos));
    copies.forEach((where, paths) ->
        all.add(
            new Event(world.nanos(), where, "ends with " + (paths.isEmpty() ? "no copy" : paths))));
    return Stream.concat(
            Stream.of("history of " + value + ":"),
            all.stream().map(it -> Timeline.line(it.nanos, it.where, it.text)))
        .toList();
  }
}
