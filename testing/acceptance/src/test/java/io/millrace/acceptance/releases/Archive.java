package io.millrace.acceptance.releases;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/// Log directories in one compressed file. An entry's first name is the directory's place in the
/// list.
final class Archive {
  /// The only file with absolute paths. In an archive they are `/data/0`, `/data/1` and so on.
  private static final String INVENTORY = ".millrace_replicas";

  private static final Set<String> TRASH_NOTES =
      Set.of("trash-note", ".millrace_trash_topics", ".millrace_trash_offsets");

  /// Milliseconds since 1970. The timestamps of records are beyond this range.
  private static final String TIME = "[12]\\d{12}(?!\\d)";

  private Archive() {}

  static void pack(List<Path> directories, Path archive) throws IOException {
    try (OutputStream out = Files.newOutputStream(archive);
        ZipOutputStream zip = new ZipOutputStream(out)) {
      zip.setLevel(Deflater.BEST_COMPRESSION);
      for (int i = 0; i < directories.size(); i++) {
        Path directory = directories.get(i);
        try (Stream<Path> files = Files.walk(directory)) {
          for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
            zip.putNextEntry(new ZipEntry(i + "/" + directory.relativize(file)));
            if (file.endsWith(INVENTORY)) {
              zip.write(relocate(Files.readString(file), directories, neutral(directories)));
            } else {
              Files.copy(file, zip);
            }
          }
        }
      }
    }
  }

  static void unpack(Path archive, List<Path> directories) throws IOException {
    long nowMs = System.currentTimeMillis();
    try (InputStream in = Files.newInputStream(archive);
        ZipInputStream zip = new ZipInputStream(in)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        String[] place = entry.getName().split("/", 2);
        Path file = directories.get(Integer.parseInt(place[0])).resolve(place[1]);
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
        if (file.endsWith(INVENTORY)) {
          Files.write(file, relocate(Files.readString(file), neutral(directories), directories));
        } else if (TRASH_NOTES.contains(file.getFileName().toString())) {
          Files.writeString(file, redate(Files.readString(file), nowMs));
        }
      }
    }
  }

  private static List<Path> neutral(List<Path> directories) {
    return IntStream.range(0, directories.size()).mapToObj(i -> Path.of("/data/" + i)).toList();
  }

  /// Replaces the directories of an inventory, and updates its checksum.
  private static byte[] relocate(String inventory, List<Path> from, List<Path> to) {
    assertThat(inventory).as("the inventory's version").startsWith("1 ");
    String body = inventory.substring(inventory.indexOf('\n') + 1);
    for (int i = 0; i < from.size(); i++) {
      body = body.replace(" " + from.get(i) + "\n", " " + to.get(i) + "\n");
    }
    return "1 %08x\n%s".formatted(checksum(body), body).getBytes(UTF_8);
  }

  /// Replaces the times in lines of `CHECKSUM FIELDS`, because no setting keeps a trash for more
  /// than a year.
  private static String redate(String notes, long nowMs) {
    var redated = new StringBuilder();
    for (String line : notes.strip().lines().toList()) {
      String fields = line.substring(line.indexOf(' ') + 1).replaceAll(TIME, Long.toString(nowMs));
      redated.append("\n%x %s".formatted(checksum(fields), fields));
    }
    return redated.toString();
  }

  private static long checksum(String text) {
    var checksum = new CRC32C();
    checksum.update(text.getBytes(UTF_8));
    return checksum.getValue();
  }
}
