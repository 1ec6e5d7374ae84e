package io.millrace.runtime.real.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.runtime.DiskFile;
import io.millrace.runtime.FileLimitException;
import io.millrace.runtime.real.kernel.LibC;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class OpenFilesTest {

  private static final int EMFILE = 24;

  @Test
  void tellsTheLimitFromOtherErrorsInTheUsersLanguage() {
    assertThat(OpenFiles.areTooMany(new FileSystemException("f", null, "Too many open files")))
        .isTrue();
    if (LibC.supported()) {
      String text = LibC.errorText(EMFILE);
      assertThat(OpenFiles.areTooMany(new FileSystemException("f", null, text))).isTrue();
    }
    assertThat(OpenFiles.areTooMany(new FileSystemException("f", null, "Input/output error")))
        .isFalse();
    assertThat(OpenFiles.areTooMany(new NoSuchFileException("Too many open files"))).isFalse();
  }

  @Test
  void aCallThatNeverGetsADescriptorFailsWithTheLimit() {
    var files = new OpenFiles(() -> true);
    var refusal = new FileSystemException("vote", null, "Too many open files");
    assertThatThrownBy(() ->
            files.briefly(() -> {
              throw refusal;
            }))
        .isSameAs(refusal);
    assertThat(NioDisk.failed("cannot write", Path.of("vote"), refusal))
        .isInstanceOf(FileLimitException.class)
        .hasMessageContaining("ulimit -n");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theDiskWorksWhileSomethingElseTakesEveryFreeDescriptor(@TempDir Path directory)
      throws Exception {
    Process child =
        new ProcessBuilder(
                "sh",
                "-c",
                "ulimit -n 400 && exec \"$0\" \"$@\"",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                WithoutDescriptors.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .start();

    String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(child.waitFor()).as(output).isZero();
  }

  static final class WithoutDescriptors {
    private static final List<FileChannel> TAKEN = new ArrayList<>();

    public static void main(String[] arguments) throws IOException {
      var disk = new NioDisk();
      // This loads the classes, which takes descriptors too.
      use(disk, Files.createDirectory(Path.of(arguments[0], "before")), 1, () -> {});
      OpenFiles.areTooMany(new FileSystemException(""));
      use(disk, Path.of(arguments[0]), 50, WithoutDescriptors::takeAll);
    }

    private static void use(NioDisk disk, Path folder, int logs, Runnable first)
        throws IOException {
      List<DiskFile> files = new ArrayList<>();
      for (int i = 0; i < logs; i++) {
        first.run();
        files.add(disk.open(folder.resolve("log-" + i)));
        files.getLast().write(ByteBuffer.allocate(10), 0);
      }
      for (DiskFile file : files) {
        first.run();
        assertThat(file.read(ByteBuffer.allocate(10), 0)).isEqualTo(10);
        file.sync();
        disk.replace(folder.resolve("vote"), new byte[3]);
        assertThat(disk.read(folder.resolve("vote")).length).isEqualTo(3);
        assertThat(disk.list(folder).size()).isGreaterThan(logs);
        first.run();
        assertThat(disk.usableBytes(folder)).isPositive();
        assertThat(disk.totalBytes(folder)).isPositive();
      }
      for (DiskFile file : files) {
        file.release();
      }
    }

    private static void takeAll() {
      try {
        while (true) {
          TAKEN.add(FileChannel.open(Path.of("/dev/null")));
        }
      } catch (IOException _) {
        // None is left.
      }
    }
  }

  @Test
  void knowsTheLimit() {
    assertThat(OpenFiles.limit()).isPositive();
  }
}
