package io.millrace.acceptance.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the launcher builds in a checkout. Scripts stand in for Maven and the JDK.
@OnlyMillrace
class CheckoutBuildTest {
  @TempDir Path checkout;

  @BeforeEach
  void createCheckout() throws IOException {
    write("millrace", Files.readString(Millrace.launcher()));
    String script = "commands/cli/build-checkout";
    write(script, Files.readString(Millrace.launcher().resolveSibling(script)));
    write("pom.xml", "");
    write("commands/cli/target/dist/lib/millrace.jar", "");
    write("tools/release", "JAVA_VERSION=\"25\"\n");
    write("tools/bin/java", "#!/bin/sh\n");
    write("tools/bin/javac", "#!/bin/sh\n");
    write("tools/bin/mvn", "#!/bin/sh\necho \"$*\" >'%s/built'\n".formatted(checkout));
  }

  @Test
  void onlySimAndBenchBuildTheTestingTools() throws IOException {
    assertThat(builtBy("dev")).isEqualTo("product");
    assertThat(builtBy("topic", "create", "bench")).isEqualTo("nothing");
    assertThat(builtBy("sim", "--seed", "1")).isEqualTo("all");
    assertThat(builtBy("bench")).isEqualTo("nothing");
    assertThat(builtBy("dev")).isEqualTo("nothing");
  }

  @Test
  void aChangedSourceIsBuiltByTheCommandsThatUseIt() throws IOException {
    builtBy("sim");

    change("testing/simulation/src/main/A.java");
    assertThat(builtBy("dev")).isEqualTo("nothing");
    assertThat(builtBy("sim")).isEqualTo("all");

    change("core/log/src/main/A.java");
    assertThat(builtBy("dev")).isEqualTo("product");
  }

  private String builtBy(String... arguments) throws IOException {
    Path built = checkout.resolve("built");
    Files.deleteIfExists(built);
    Program.of(checkout.resolve("millrace"), arguments)
        .with("JAVA_HOME", checkout.resolve("tools").toString())
        .with("PATH", checkout.resolve("tools/bin") + ":" + System.getenv("PATH"))
        .with("MILLRACE_SKIP_BUILD", "")
        .with("MILLRACE_AOT", "off")
        .run()
        .expectSuccess();
    if (!Files.exists(built)) {
      return "nothing";
    }
    return Files.readString(built).contains("-Dtesting.tools.skip") ? "product" : "all";
  }

  /// A time in the future is newer than the last build at any clock resolution.
  private void change(String name) throws IOException {
    Files.setLastModifiedTime(write(name, ""), FileTime.from(Instant.now().plusSeconds(3600)));
  }

  private Path write(String name, String text) throws IOException {
    Path file = checkout.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text).toFile().setExecutable(true);
    return file;
  }
}
