package io.millrace.runtime.real.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.millrace.runtime.DiskFile;
import io.millrace.runtime.real.kernel.LibC;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Who loses a large file's content by its deletion, and who does not.
class LargeDeletionTest {

  private static final BooleanSupplier PATIENT = () -> false;

  private final byte[] content = new byte[(24 << 20) + 1];

  @TempDir private Path directory;
  private Path segment;

  @BeforeEach
  void writeSegment() throws IOException {
    assumeThat(LibC.supported() && LibC.pageBytes() == 4096).isTrue();
    new Random(1).nextBytes(content);
    segment = Files.write(directory.resolve("segment"), content);
  }

  @Test
  void aFileThatNobodyHoldsGoesInPiecesOfEightMebibytes() throws IOException {
    int descriptor = LibC.open(segment, LibC.O_RDWR);
    boolean hasLeases = LibC.isOnlyDescriptor(descriptor);
    LibC.close(descriptor);

    assertThat(LargeDeletion.delete(segment, PATIENT)).isEqualTo(hasLeases ? 3 : 0);
    assertThat(segment).doesNotExist();
  }

  @Test
  void aNodeThatStopsMeanwhileFreesTheRestAtOnce() throws IOException {
    assertThat(LargeDeletion.delete(segment, () -> !Files.exists(segment))).isZero();
    assertThat(segment).doesNotExist();
  }

  @Test
  void aBackupByHardLinkStaysWhole() throws IOException {
    Path backup = Files.createLink(directory.resolve("backup"), segment);

    LargeDeletion.delete(segment, PATIENT);

    assertThat(segment).doesNotExist();
    assertThat(Files.readAllBytes(backup)).isEqualTo(content);
  }

  @Test
  void theTargetOfASymbolicLinkStaysWhole() throws IOException {
    Path link = Files.createSymbolicLink(directory.resolve("link"), segment);

    LargeDeletion.delete(link, PATIENT);

    assertThat(Files.isSymbolicLink(link)).isFalse();
    assertThat(Files.readAllBytes(segment)).isEqualTo(content);
  }

  @Test
  void aProgramThatCopiesTheFileGetsAllOfIt() throws IOException {
    try (InputStream copying = Files.newInputStream(segment)) {
      LargeDeletion.delete(segment, PATIENT);

      assertThat(segment).doesNotExist();
      assertThat(copying.readAllBytes()).isEqualTo(content);
    }
  }

  @Test
  void aResponseThatIsUnderWayGetsAllOfItThoughItHadLostItsDescriptor() throws IOException {
    NioDisk disk = new NioDisk(1);
    DiskFile sending = disk.openForRead(segment);
    DiskFile other = disk.open(directory.resolve("other"));

    disk.deleteGradually(segment, PATIENT);

    ByteBuffer sent = ByteBuffer.allocate(content.length);
    sending.read(sent, 0);
    assertThat(sent.array()).isEqualTo(content);
    sending.release();
    other.release();
  }
}
