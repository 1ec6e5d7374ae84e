package io.millrace.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `--add-scram` makes credentials that the password opens.
class FirstUsersTest {
  @TempDir Path directory;

  private static UserScramCredentialRecord record(String argument) {
    return FirstUsers.of(argument).credential();
  }

  private static byte[] salted(UserScramCredentialRecord user, String password) throws Exception {
    return new ScramFormatter(ScramMechanism.SCRAM_SHA_512)
        .saltedPassword(password, user.salt(), user.iterations());
  }

  private static byte[] serverKey(UserScramCredentialRecord user, String password)
      throws Exception {
    return new ScramFormatter(ScramMechanism.SCRAM_SHA_512).serverKey(salted(user, password));
  }

  @Test
  void thePasswordMayStandInAFileOrInTheArgument() throws Exception {
    Path file = Files.writeString(directory.resolve("password"), "a,b=c]\nmore");

    UserScramCredentialRecord ofFile =
        record("SCRAM-SHA-512=[name=admin,password-file=" + file + "]");
    UserScramCredentialRecord ofArgument =
        record("SCRAM-SHA-512=[name=\"alice\",iterations=8192,password=\"in=side\"]");

    assertThat(ofFile.name()).isEqualTo("admin");
    assertThat(ofFile.iterations()).isEqualTo(4096);
    assertThat(ofFile.serverKey()).isEqualTo(serverKey(ofFile, "a,b=c]"));
    assertThat(ofArgument.name()).isEqualTo("alice");
    assertThat(ofArgument.iterations()).isEqualTo(8192);
    assertThat(ofArgument.serverKey()).isEqualTo(serverKey(ofArgument, "in=side"));
  }

  @Test
  void aSaltedPasswordServesAsItIs() throws Exception {
    UserScramCredentialRecord known = record("SCRAM-SHA-512=[name=bob,password=x]");
    Base64.Encoder base64 = Base64.getEncoder();

    UserScramCredentialRecord again =
        record(
            "SCRAM-SHA-512=[name=bob,salt=%s,saltedpassword=%s]"
                .formatted(
                    base64.encodeToString(known.salt()),
                    base64.encodeToString(salted(known, "x"))));

    assertThat(again).isEqualTo(known);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SCRAM-SHA-512",
        "SCRAM-SHA-1=[name=a,password=sesame]",
        "SCRAM-SHA-512=[password=sesame]",
        "SCRAM-SHA-512=[name=a,password=open,sesame]",
        "SCRAM-SHA-512=[name=a,password=sesame",
        "SCRAM-SHA-512=[name=a,password=sesame,iterations=5]",
        "SCRAM-SHA-512=[name=a,password=]",
        "SCRAM-SHA-512=[name=a,salt=!,saltedpassword=sesame]",
        "SCRAM-SHA-512=[name=a,password-file=/nowhere/at/all]"
      })
  void whatIsWrongIsToldWithoutThePassword(String argument) {
    assertThatThrownBy(() -> FirstUsers.of(argument))
        .hasMessageStartingWith("--add-scram: ")
        .satisfies(failure -> assertThat(failure.toString()).doesNotContain("sesame"));
  }

  @Test
  void aSaltIsNeededForASaltedPassword() {
    assertThatThrownBy(() -> FirstUsers.of("SCRAM-SHA-512=[name=a,saltedpassword=eA==]"))
        .hasMessageContaining("salt");
  }
}
