package io.millrace.demo.commerce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JdkTest {
  @TempDir Path directory;

  @Test
  void skipsAnOlderJdkAndFollowsALinkOnThePath() throws Exception {
    Path bin = Path.of(System.getProperty("java.home"), "bin").toRealPath();
    Files.createSymbolicLink(directory.resolve("javac"), bin.resolve("javac"));

    Jdk jdk = Jdk.find(directory, Map.of("PATH", olderJdk() + "/bin:" + directory));

    assertThat(jdk.java()).startsWith(bin.resolve("java").toString());
  }

  @Test
  void namesAJdkThatIsTooOld() throws IOException {
    String home = olderJdk().toString();

    assertThatThrownBy(() -> Jdk.find(directory, Map.of("JAVA_HOME", home)))
        .hasMessageContaining(home + "/bin/javac is older");
  }

  private Path olderJdk() throws IOException {
    Path javac = Files.createDirectories(directory.resolve("old/bin")).resolve("javac");
    Files.writeString(javac, "#!/bin/sh\necho javac 17.0.2\n");
    Files.setPosixFilePermissions(javac, PosixFilePermissions.fromString("rwx------"));
    return directory.resolve("old");
  }
}
