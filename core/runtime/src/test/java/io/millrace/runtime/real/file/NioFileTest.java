package io.millrace.runtime.real.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.millrace.runtime.DiskFile;
import io.millrace.runtime.DiskFullException;
import io.millrace.runtime.real.kernel.LibC;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What real files do beyond the contract, with the system calls linked.
class NioFileTest {

  private final NioDisk disk = new NioDisk();

  @TempDir private Path directory;

  @BeforeEach
  void link() {
    assumeThat(LibC.supported()).isTrue();
    LibC.link();
  }

  private static ByteBuffer direct(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    return ByteBuffer.allocateDirect(bytes.length).put(bytes).flip();
  }

  @Test
  void aRangeThatIsLoadedBeyondTheEndLeavesTheFileAsItWas() throws IOException {
    DiskFile file = disk.open(directory.resolve("f"));
    file.write(direct("abc"), 0);
    AtomicBoolean loaded = new AtomicBoolean();

    new ColdReads(Runnable::run).warm(file, 1, 1 << 20, () -> loaded.set(true));

    assertThat(loaded).isTrue();
    assertThat(directory.resolve("f")).hasContent("abc");
    file.release();
  }

  @Test
  void aWriteBackHandsOverWhatWasAppendedSinceTheLastOneOrASync() throws IOException {
    int mib = 1 << 20;
    DiskFile file = disk.open(directory.resolve("f"));
    file.write(ByteBuffer.allocate(3 * mib), 0);
    assertThat(file.writeBack()).isEqualTo(3 * mib);

    file.write(direct("few"), 3 * mib);
    assertThat(file.writeBack()).isZero();
    file.write(ByteBuffer.allocateDirect(mib), 3 * mib + 3);
    assertThat(file.writeBack()).isEqualTo(mib + 3);

    file.write(ByteBuffer.allocate(10 * mib), 4 * mib + 3);
    file.sync();
    assertThat(file.writeBack()).isZero();

    file.truncate(mib);
    file.write(ByteBuffer.allocate(mib), mib);
    assertThat(file.writeBack()).isEqualTo(mib);
    file.release();
  }

  @Test
  void aWriteBackOfARangeNeedsNoReferenceAndTakesNone() throws IOException {
    DiskFile file = disk.open(directory.resolve("f"));
    file.write(direct("abc"), 0);
    file.beginWriteBack(0, 3);
    file.writeBack(0, 3);
    file.release();

    file.beginWriteBack(0, 3);
    file.writeBack(0, 3);

    assertThatThrownBy(file::size).hasCauseInstanceOf(ClosedChannelException.class);
    assertThat(directory.resolve("f")).hasContent("abc");
  }

  @Test
  void writesDirectMemoryThroughItsOwnDescriptor() throws IOException {
    DiskFile file = disk.open(directory.resolve("f"));
    ByteBuffer part = direct("..abc..").position(2).limit(5);
    file.write(part, 3);
    assertThat(part.hasRemaining()).isFalse();
    file.write(direct("d"), 6);
    file.release();
    assertThat(Files.readString(directory.resolve("f"))).isEqualTo("\0\0\0abcd");
  }

  @Test
  void readsWhatItAppendedWithoutAChangeOfTheInode() throws IOException {
    Path path = directory.resolve("f");
    DiskFile file = disk.open(path);
    file.write(direct("abcd"), 0);
    Files.setAttribute(path, "lastAccessTime", FileTime.fromMillis(0));
    ByteBuffer into = direct(".....");

    assertThat(file.read(into.position(1).limit(3), 1)).isEqualTo(2);
    assertThat(Files.getAttribute(path, "lastAccessTime")).isEqualTo(FileTime.fromMillis(0));
    assertThat(file.read(into.limit(5), 3)).isEqualTo(1);
    assertThat(file.read(into, 4)).isZero();
    assertThat(into.clear()).isEqualTo(direct(".bcd."));
    file.release();
  }

  @Test
  void neverWritesToAnotherFileThatHasTakenThePath() throws IOException {
    Path path = directory.resolve("f");
    DiskFile file = disk.open(path);
    Files.move(path, directory.resolve("g"));
    Files.writeString(path, "other");
    file.write(direct("abc"), 0);
    file.release();
    assertThat(Files.readString(path)).isEqualTo("other");
    assertThat(Files.readString(directory.resolve("g"))).isEqualTo("abc");
  }

  @Test
  void writesOnAfterTheFileWasDeleted() throws IOException {
    Path path = directory.resolve("f");
    DiskFile file = disk.open(path);
    Files.delete(path);
    file.write(direct("abc"), 0);
    assertThat(file.size()).isEqualTo(3);
    file.release();
  }

  @Test
  void tellsAFullVolumeFromOtherErrors() throws IOException {
    Path full = Path.of("/dev/full");
    assumeThat(full).exists();
    DiskFile file = disk.open(full);
    assertThatThrownBy(() -> file.write(direct("abc"), 0))
        .isInstanceOf(DiskFullException.class)
        .hasMessageContaining("/dev/full");
    file.release();
  }

  @Test
  void probesThePageCache() throws IOException {
    Path path = directory.resolve("f");
    Files.write(path, new byte[1_000_000]);
    DiskFile file = disk.openForRead(path);
    assertThat(file.isResident(0, 1_000_000)).isTrue();
    assertThat(file.isResident(999_999, 1)).isTrue();
    assertThat(file.isResident(5_000, 20_000)).isTrue();
    assertThat(file.isResident(900_000, 200_000)).isFalse();
    file.release();
    assertThat(file.isResident(0, 1)).isFalse();
  }

  @Test
  void bothWaysToAskForPagesAgree() throws IOException {
    Path path = directory.resolve("f");
    Files.write(path, new byte[300_000]);
    RawFile file = new RawFile(RawFile.inode(path), false, new Semaphore(1));
    for (int position = 0; position < 400_000; position += 33_333) {
      for (int length : new int[] {1, 4_096, 70_000}) {
        assertThat(file.isResident(path, position, length))
            .as("%s bytes at %s", length, position)
            .isEqualTo(file.isMappedResident(path, position, length));
      }
    }
    file.close();
    assertThat(file.isResident(path, 0, 1)).isFalse();
  }

  @Test
  void aFileWithoutASpareDescriptorIsProbedAndKeepsNoMapping() throws IOException {
    Path path = directory.resolve("probed");
    Files.write(path, new byte[300_000]);
    RawFile file = new RawFile(RawFile.inode(path), false, new Semaphore(0));

    assertThat(file.isResident(path, 5_000, 20_000)).isTrue();
    assertThat(Files.readString(Path.of("/proc/self/maps"))).doesNotContain(path.toString());
    file.close();
  }

  @Test
  void keepsNoMoreDescriptorsThanItMay() throws IOException {
    Path path = directory.resolve("f");
    Files.createFile(path);
    Semaphore one = new Semaphore(1);
    RawFile first = new RawFile(RawFile.inode(path), true, one);
    RawFile second = new RawFile(RawFile.inode(path), true, one);
    assertThat(first.write(path, direct("abc"), 0)).isEqualTo(3);
    assertThat(second.write(path, direct("xyz"), 0)).as("left to the channel").isZero();
    first.close();
    second.close();
    RawFile third = new RawFile(RawFile.inode(path), true, one);
    assertThat(third.write(path, direct("de"), 3)).isEqualTo(2);
    third.close();
    assertThat(Files.readString(path)).isEqualTo("abcde");
    assertThat(one.availablePermits()).isEqualTo(1);
  }

  @Test
  void cannotProbeAFileThatIsGone() throws IOException {
    Path path = directory.resolve("f");
    Files.write(path, new byte[10_000]);
    DiskFile file = disk.openForRead(path);
    Files.delete(path);
    assertThat(file.isResident(0, 10_000)).isFalse();
    file.release();
  }
}
