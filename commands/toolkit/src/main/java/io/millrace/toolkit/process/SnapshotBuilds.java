package io.millrace.toolkit.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.kafka.common.utils.Utils;

/// The downloads of a Maven version whose jars change. Each build has its own directory,
/// `BASE-CHECKSUM`, because a running worker may still read an older one.
record SnapshotBuilds(Path base) {

  /// A place for a download. It does not exist yet.
  Path newDirectory() {
    return base.resolveSibling(UUID.randomUUID() + ".new");
  }

  /// Moves a download to its place, unless the same build is there.
  Jars add(Path download) throws IOException {
    var checksum = new CRC32C();
    for (Path jar : new Jars(download).files()) {
      checksum.update(Files.readAllBytes(jar));
    }
    Path build = Path.of(base + "-" + Long.toHexString(checksum.getValue()));
    try {
      Files.move(download, build, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      Utils.delete(download.toFile());
      if (!Files.isDirectory(build)) {
        throw e;
      }
    }
    Files.setLastModifiedTime(build, FileTime.from(Instant.now()));
    return new Jars(build);
  }

  /// The build that was added last. Earlier releases stored theirs as `BASE`.
  Optional<Jars> latest() {
    String name = base.getFileName() + "(-\\p{XDigit}+)?";
    return Stream.ofNullable(base.resolveSibling("").toFile().listFiles())
        .flatMap(Stream::of)
        .filter(file -> file.getName().matches(name))
        .max(Comparator.comparingLong(File::lastModified))
        .map(file -> new Jars(file.toPath()));
  }
}
