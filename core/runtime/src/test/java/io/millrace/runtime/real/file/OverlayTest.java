package io.millrace.runtime.real.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.runtime.real.kernel.LibC;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Kernel shortcuts on overlayfs, where a container without a volume has its data. Needs the right
/// to mount.
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class OverlayTest {
  @TempDir Path directory;

  @Test
  void cachedPagesAreResidentAndOthersAreNot() throws Exception {
    assumeTrue(
        succeeds(
            "mkdir lower upper work merged && mount -t overlay overlay"
                + " -o lowerdir=lower,upperdir=upper,workdir=work merged"));
    try {
      LibC.link();
      Path path = Files.write(directory.resolve("merged/segment"), new byte[300_000]);
      var file = new RawFile(RawFile.inode(path), false, new Semaphore(0));

      assertThat(file.isResident(path, 5_000, 200_000)).isTrue();
      assertThat(file.isResident(path, 8_000_000, 4_096)).isFalse();
    } finally {
      assertThat(succeeds("umount merged")).isTrue();
    }
  }

  private boolean succeeds(String script) throws Exception {
    return new ProcessBuilder("sh", "-c", script).directory(directory.toFile()).start().waitFor()
        == 0;
  }
}
