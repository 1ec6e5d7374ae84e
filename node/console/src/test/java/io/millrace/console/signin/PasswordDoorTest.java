package io.millrace.console.signin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.client.CallFailure;
import io.millrace.console.call.Visitor;
import io.millrace.security.SignInObserver;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.image.ScramImage;
import org.apache.kafka.metadata.ScramCredentialData;
import org.junit.jupiter.api.Test;

/// How users of the cluster get into the console, and out again.
class PasswordDoorTest {

  private static final InetAddress HERE = InetAddress.getLoopbackAddress();

  private final Map<String, ScramCredentialData> users = new HashMap<>();
  private long nanos;
  private final PasswordDoor door =
      new PasswordDoor(
          () -> new ScramImage(Map.of(ScramMechanism.SCRAM_SHA_256, Map.copyOf(users))),
          false,
          (_, _, _, _, _) -> true,
          SignInObserver.NONE,
          () -> nanos);

  PasswordDoorTest() throws GeneralSecurityException {
    password("alice", "secret");
  }

  private void password(String user, String password) throws GeneralSecurityException {
    ScramCredential made =
        new ScramFormatter(
                org.apache.kafka.common.security.scram.internals.ScramMechanism.SCRAM_SHA_256)
            .generateCredential(password, 4_096);
    users.put(
        user,
        new ScramCredentialData(
            made.salt(), made.storedKey(), made.serverKey(), made.iterations()));
  }

  private String signIn() throws CallFailure {
    return door.signIn("alice", "secret", HERE).split(";", 2)[0];
  }

  @Test
  void aCookieStandsForThePassword() throws CallFailure {
    assertThat(door.signIn("alice", "secret", HERE))
        .startsWith("__Host-millrace=")
        .endsWith("; Path=/; Secure; HttpOnly; SameSite=Strict");
    Visitor visitor = door.visitor(null, "other=1; " + signIn(), HERE);
    assertThat(visitor == null ? null : visitor.principal())
        .isEqualTo(new KafkaPrincipal("User", "alice"));
    assertThat(door.visitor(null, "__Host-millrace=guessed", HERE)).isNull();
  }

  @Test
  void wrongPasswordsAndUnknownUsersGetTheSameAnswerAndMustWaitAfterFive() throws CallFailure {
    for (int i = 0; i < 10; i++) {
      String user = i % 2 == 0 ? "alice" : "nobody";
      assertThatThrownBy(() -> door.signIn(user, "wrong", HERE))
          .hasMessage("The user or the password is wrong");
    }
    assertThatThrownBy(() -> door.signIn("alice", "secret", HERE))
        .hasMessageContaining("try again in 1 s");
    nanos += TimeUnit.SECONDS.toNanos(1);
    assertThat(signIn()).isNotEmpty();
  }

  @Test
  void aSessionEndsAfterHalfAnHourWithoutACallAndAfterEightHours() throws CallFailure {
    String idle = signIn();
    nanos += TimeUnit.MINUTES.toNanos(31);
    assertThat(door.visitor(null, idle, HERE)).isNull();

    String busy = signIn();
    for (int i = 0; i < 16; i++) {
      nanos += TimeUnit.MINUTES.toNanos(29);
      assertThat(door.visitor(null, busy, HERE)).isNotNull();
    }
    nanos += TimeUnit.MINUTES.toNanos(29);
    assertThat(door.visitor(null, busy, HERE)).isNull();
  }

  @Test
  void aSessionEndsAtTheSignOutAndWithTheUserOrThePassword() throws Exception {
    String signedOut = signIn();
    assertThat(door.signOut(signedOut)).contains("Max-Age=0");
    assertThat(door.visitor(null, signedOut, HERE)).isNull();

    String other = signIn();
    password("alice", "another");
    assertThat(door.visitor(null, other, HERE)).isNull();

    String last = door.signIn("alice", "another", HERE).split(";", 2)[0];
    users.remove("alice");
    assertThat(door.visitor(null, last, HERE)).isNull();
  }

  @Test
  void devAcceptsItsLinkAndPasswordsWithoutCookies() throws CallFailure {
    var link =
        new TokenDoor("link", new KafkaPrincipal("User", "admin"), false, (_, _, _, _, _) -> true);
    var dev = new DevAuthenticator(link, door);
    String bearer = "Bearer " + dev.createSession("alice", "secret", HERE);

    assertThat(dev.visitor("Bearer link", null, HERE).principal().getName()).isEqualTo("admin");
    assertThat(dev.visitor(bearer, null, HERE).principal().getName()).isEqualTo("alice");
    assertThat(dev.visitor(null, signIn(), HERE)).isNull();
    assertThatThrownBy(() -> dev.createSession("alice", "wrong", HERE))
        .isInstanceOf(CallFailure.class);
    dev.endSession(bearer);
    assertThat(dev.visitor(bearer, null, HERE)).isNull();
  }

  @Test
  void validSignInsRenewNoGuessesAndOtherUsersAreNotBlocked() throws Exception {
    password("bob", "other");
    for (int i = 0; i < 5; i++) {
      signIn();
      assertThat(door.authenticate("alice", "wrong", HERE)).isNull();
    }
    assertThat(door.authenticate("bob", "other", HERE)).isNotNull();
    assertBlocked("alice", HERE);
  }

  @Test
  void guessesFromManyAddressesAreLimitedWithoutLockingTheUserOut() throws Exception {
    signIn();
    for (int i = 0; i < 5; i++) {
      assertThat(door.authenticate("alice", "wrong", InetAddress.ofLiteral("127.0.1." + i)))
          .isNull();
    }
    assertBlocked("alice", InetAddress.ofLiteral("127.0.1.9"));
    assertThat(signIn()).isNotEmpty();
  }

  @Test
  void guessesAtManyAccountsAreLimited() throws Exception {
    signIn();
    for (int i = 0; i < 10; i++) {
      assertThat(door.authenticate("user" + i, "wrong", HERE)).isNull();
    }
    assertBlocked("another", HERE);
    assertThat(signIn()).isNotEmpty();
  }

  private void assertBlocked(String user, InetAddress address) {
    assertThatThrownBy(() -> door.authenticate(user, "wrong", address))
        .hasMessageContaining("try again in 1 s");
  }
}
