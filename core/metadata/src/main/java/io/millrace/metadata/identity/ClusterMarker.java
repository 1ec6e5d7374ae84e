package io.millrace.metadata.identity;

import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;

/// `.millrace_cluster`: the latest metadata that a directory was used with. It lies outside the
/// metadata log's folder, so it reveals a restore of that folder. One line:
///
/// ```
/// INCARNATION COMMIT_OFFSET COMMIT_EPOCH COMMIT_CHECKSUM NEXT_PRODUCER_ID RESTORES CRC32C
/// ```
public record ClusterMarker(
    Uuid incarnation, CommitPoint commit, long nextProducerId, int restores) {
  public static final String NAME = ".millrace_cluster";

  /// For a new disk of a static voter, which must join the existing cluster and never form one.
  public static final ClusterMarker JOINING =
      new ClusterMarker(Uuid.ZERO_UUID, CommitPoint.NONE, 0, 0);

  static ClusterMarker read(Disk disk, Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    byte[] content = disk.read(file);
    String[] fields = Utils.utf8(content).split(" ", -1);
    try {
      var marker =
          new ClusterMarker(
              Uuid.fromString(fields[0]),
              new CommitPoint(
                  Long.parseLong(fields[1]),
                  Integer.parseInt(fields[2]),
                  Integer.parseInt(fields[3])),
              Long.parseLong(fields[4]),
              Integer.parseInt(fields[5]));
      if (!Arrays.equals(marker.bytes(), content)) {
        throw new IOException(file + " has a wrong checksum");
      }
      return marker;
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new IOException(file + " is malformed", e);
    }
  }

  public void write(Disk disk, Path directory) throws IOException {
    disk.replace(directory.resolve(NAME), bytes());
  }

  private byte[] bytes() {
    String fields =
        incarnation
            + " "
            + commit.offset()
            + " "
            + commit.epoch()
            + " "
            + commit.checksum()
            + " "
            + nextProducerId
            + " "
            + restores;
    var checksum = new CRC32C();
    checksum.update(Utils.utf8(fields));
    return Utils.utf8(fields + " " + checksum.getValue() + "\n");
  }
}
