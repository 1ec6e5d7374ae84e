package io.millrace.acceptance.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Runs the test of the Spring Boot application in `clients/spring`, with the command and the
/// dependency of the manual. That installs this tree into the local Maven repository, unless
/// `-Dacceptance.installed=true` says that it is there.
@OnlyMillrace
class SpringKafkaTest {

  @Test
  @Timeout(value = 40, unit = TimeUnit.MINUTES)
  void retryTopicsAndSendBackWorkWithMillraceTest() throws IOException {
    Matcher manual =
        Pattern.compile("(?s)Run `mvn ([^`]+)`.*?(<dependency>.*?</dependency>)")
            .matcher(Files.readString(Suite.basedir().resolve("../../docs/use/testing.md")));
    assertThat(manual.find()).isTrue();
    if (!Boolean.getBoolean("acceptance.installed")) {
      MavenProject millrace = MavenProject.copyOf("../..");
      millrace.mvn(manual.group(1).split(" "));
      Suite.delete(millrace.directory());
    }
    MavenProject application = MavenProject.copyOf("clients/spring");
    Path pom = application.directory().resolve("pom.xml");
    Files.writeString(
        pom,
        Files.readString(pom)
            .replace("<!-- the dependency of docs/use/testing.md -->", manual.group(2)));

    assertThat(application.mvn("test", "-Dlauncher=" + Millrace.launcher()))
        .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
  }
}
