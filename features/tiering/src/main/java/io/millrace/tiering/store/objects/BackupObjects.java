package io.millrace.tiering.store.objects;

import io.millrace.admin.recovery.Backup;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.transfer.Call;
import io.millrace.tiering.store.transfer.Lane;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Utils;

/// The objects `backups/ID.backup`.
public final class BackupObjects {
  private static final String FOLDER = "backups/";
  private static final String SUFFIX = ".backup";
  private static final int RECENT = 12;
  private static final int DAYS = 7;

  private final SealedObjects objects;
  private final Lane lane;

  BackupObjects(SealedObjects objects, Lane lane) {
    this.objects = objects;
    this.lane = lane;
  }

  /// The oldest first.
  public Call<List<String>> ids() {
    return objects
        .keysIn(lane, FOLDER)
        .map(keys ->
            keys.stream()
                .filter(key -> key.matches(FOLDER + "\\d{8}T[^/]+") && key.endsWith(SUFFIX))
                .map(key -> key.substring(FOLDER.length(), key.length() - SUFFIX.length()))
                .toList());
  }

  /// @return the input of [Backup#decode]
  public Call<String> read(String id) {
    return objects.readWhole(lane, key(id)).map(Utils::utf8);
  }

  /// Stores a backup, reads it back, and then deletes the expired ones of the same incarnation.
  public Call<Done> write(Backup backup) {
    return objects
        .write(lane, key(backup.id()), Utils.utf8(backup.encode()))
        .flatMap(_ -> ids())
        .flatMap(ids ->
            objects.deleteAll(lane, expired(ids, backup.id()).stream().map(BackupObjects::key)));
  }

  /// Keeps the most recent backups, and the first of each of the last days that have one. Counting
  /// instead of measuring age means that neither an outage nor a wrong clock removes them all.
  static List<String> expired(List<String> ids, String written) {
    List<String> own =
        ids.stream()
            .filter(id ->
                Backup.incarnationOf(id).equals(Backup.incarnationOf(written))
                    && id.compareTo(written) <= 0)
            .toList();
    TreeMap<String, String> firstOfDay = new TreeMap<>();
    own.forEach(id -> firstOfDay.putIfAbsent(id.substring(0, id.indexOf('T')), id));
    List<String> daily = firstOfDay.reversed().values().stream().limit(DAYS).toList();
    return own.reversed().stream().skip(RECENT).filter(id -> !daily.contains(id)).toList();
  }

  private static String key(String id) {
    return FOLDER + id + SUFFIX;
  }
}
