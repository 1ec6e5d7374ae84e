package io.millrace.cli.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.toolkit.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProfilesTest {
  @TempDir Path directory;

  @Test
  void whatWasSetIsReadAgainByItsOwnerOnly() throws IOException {
    Path file = directory.resolve("millrace").resolve("profiles.json");
    var prod = new Profile("h1:9092,h2:9092", "/etc/prod.properties", Map.of("client.id", "me"));
    Profiles profiles = Profiles.load(file);
    profiles.byName().put("prod", prod);
    profiles.use("prod");

    assertThat(Profiles.load(file).current()).isEqualTo("prod");
    assertThat(Profiles.load(file).named("prod")).isEqualTo(prod);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void aNameThatIsNotThereAndADamagedFileAreExplained() throws IOException {
    Path file = directory.resolve("profiles.json");
    assertThatThrownBy(() -> Profiles.load(file).named("prod"))
        .isInstanceOf(CommandFailure.class)
        .hasMessage("there is no profile prod");

    Files.writeString(file, "{\"profiles\":");
    assertThatThrownBy(() -> Profiles.load(file))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining(file.toString());
  }
}
