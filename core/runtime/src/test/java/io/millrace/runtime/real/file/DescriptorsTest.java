package io.millrace.runtime.real.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.millrace.runtime.DiskFile;
import io.millrace.runtime.real.kernel.LibC;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Many more files than descriptors.
class DescriptorsTest {

  private static final int SHARE = 4;

  private final NioDisk disk = new NioDisk(SHARE);
  private final List<DiskFile> files = new ArrayList<>();

  @TempDir private Path directory;

  @AfterEach
  void release() {
    files.forEach(DiskFile::release);
  }

  /// A file that holds its name.
  private DiskFile file(String name) throws IOException {
    DiskFile file = disk.open(directory.resolve(name));
    files.add(file);
    file.write(UTF_8.encode(name), 0);
    return file;
  }

  private void crowd() throws IOException {
    for (int i = 0; i < 5 * SHARE; i++) {
      file("other-" + files.size());
    }
  }

  private static String text(DiskFile file) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(100);
    file.read(bytes, 0);
    return UTF_8.decode(bytes.flip()).toString();
  }

  private int openInKernel() throws IOException {
    Path table = Path.of("/proc/self/fd");
    assumeThat(table).exists();
    int count = 0;
    for (String number : disk.list(table)) {
      try {
        count +=
            Files.readSymbolicLink(table.resolve(number)).startsWith(directory.toRealPath())
                ? 1
                : 0;
      } catch (NoSuchFileException e) {
        // That of the listing itself.
      }
    }
    return count;
  }

  @Test
  void keepsNoMoreOpenThanItsShare() throws IOException {
    crowd();
    for (DiskFile file : files) {
      file.sync();
      assertThat(file.path()).hasFileName(text(file));
    }
    assertThat(openInKernel()).isBetween(1, SHARE);
  }

  @Test
  void closesIdleFilesWhenSocketsNeedTheirDescriptors() throws IOException {
    disk.onOpenSockets(0);
    crowd();
    crowd();
    assertThat(openInKernel()).isGreaterThanOrEqualTo(files.size());

    disk.onOpenSockets(Integer.MAX_VALUE);

    assertThat(openInKernel()).isLessThan(files.size() / 2);
    assertThat(text(files.getFirst())).isEqualTo("other-0");
  }

  @Test
  void readsOnWhatWasDeletedReplacedOrMovedWhileItHadNoDescriptor() throws IOException {
    disk.createDirectories(directory.resolve("d"));
    List<DiskFile> held = List.of(file("deleted"), file("replaced"), file("moved"), file("d/in"));
    crowd();
    disk.delete(directory.resolve("deleted"));
    disk.rename(directory.resolve("moved"), directory.resolve("replaced"));
    disk.rename(directory.resolve("d"), directory.resolve("e"));
    crowd();
    assertThat(held)
        .map(DescriptorsTest::text)
        .containsExactly("deleted", "replaced", "moved", "d/in");
  }

  @Test
  void filesThatKnowTheirNewNamesNeedNoDescriptors() throws IOException {
    crowd();
    for (DiskFile file : files) {
      Path to = Path.of(file.path() + ".moved");
      disk.rename(file.path(), to);
      file.renamed(to);
    }
    assertThat(text(files.getFirst())).isEqualTo("other-0");
    assertThat(openInKernel()).isBetween(1, SHARE);
  }

  @Test
  void refusesAFileThatAnotherProgramHasPutInItsPlace() throws IOException {
    DiskFile file = file("f");
    crowd();
    Files.move(file.path(), directory.resolve("g"));
    Files.writeString(file.path(), "foreign");
    assertThatThrownBy(() -> file.write(UTF_8.encode("x"), 0)).hasMessageContaining("replaced");
    assertThat(file.path()).hasContent("foreign");
  }

  @Test
  void threadsThatTakeEachOthersDescriptorsWriteToTheirOwnFiles() throws Exception {
    assumeThat(LibC.supported()).isTrue();
    LibC.link();
    crowd();
    int length = 500;
    List<Callable<DiskFile>> writers = new ArrayList<>();
    for (DiskFile file : files) {
      ByteBuffer letter = ByteBuffer.allocateDirect(1).put((byte) ('a' + writers.size()));
      writers.add(() -> {
        for (int position = 0; position < length; position++) {
          file.write(letter.clear(), position);
        }
        return file;
      });
    }
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      int letter = 'a';
      for (Future<DiskFile> written : threads.invokeAll(writers)) {
        assertThat(written.get().path()).hasContent(Character.toString(letter++).repeat(length));
      }
    }
  }
}
