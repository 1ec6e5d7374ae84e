package io.millrace.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The user that a client names before it has proven anything.
class TriedUserTest {

  private static @Nullable String tried(String mechanism, String token) {
    return TriedUser.of(mechanism, token.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void plainAndScramNameTheUser() {
    assertThat(tried("PLAIN", "\0alice\0secret")).isEqualTo("alice");
    assertThat(tried("PLAIN", "other\0alice\0secret")).isEqualTo("alice");
    assertThat(tried("SCRAM-SHA-512", "n,,n=a=2Cb=3Dc,r=nonce")).isEqualTo("a,b=c");
  }

  @Test
  void aTokenThatMayBeAPasswordIsNotTold() {
    assertThat(tried("PLAIN", "secret")).isNull();
    assertThat(tried("PLAIN", "alice\0secret")).isNull();
    assertThat(tried("PLAIN", "\0\0secret")).isNull();
    assertThat(tried("SCRAM-SHA-256", "secret")).isNull();
    assertThat(tried("OAUTHBEARER", "n,,\u0001auth=Bearer secret\u0001\u0001")).isNull();
  }

  @Test
  void aLongNameIsCut() {
    assertThat(tried("PLAIN", "\0" + "x".repeat(1_000) + "\0secret")).hasSize(201).endsWith("…");
    assertThat(tried("SCRAM-SHA-512", "n,,n=" + "x".repeat(500_000) + ",r=nonce")).isNull();
  }
}
