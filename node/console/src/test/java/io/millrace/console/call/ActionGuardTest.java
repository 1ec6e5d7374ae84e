package io.millrace.console.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.millrace.admin.client.CallFailure;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ActionGuardTest {
  private final List<String> events = new ArrayList<>();
  private final ActionGuard guard =
      new ActionGuard((_, _, result) -> events.add("audit " + result));

  static List<Arguments> requiredAcls() {
    return List.of(
        arguments(DelegatedAction.produce("t", ""), "WRITE on TOPIC t"),
        arguments(DelegatedAction.readUnmasked("t"), "ALL on TOPIC t"));
  }

  @ParameterizedTest
  @MethodSource("requiredAcls")
  void anActionRunsOnlyWithItsAcls(DelegatedAction action, String acl) throws CallFailure {
    assertThatThrownBy(() -> guard.run(user(acl, false), action, () -> events.add("request")))
        .hasMessageContaining(acl);
    assertThatThrownBy(() -> guard.begin(user(acl, false), action)).hasMessageContaining(acl);
    assertThat(events).isEmpty();

    guard.run(user("", false), action, () -> events.add("request"));
    assertThat(events).containsExactly("request", "audit NONE");
  }

  @Test
  void aFailedRequestIsAuditedWithItsError() {
    assertThatThrownBy(() ->
            guard.run(
                user("", false),
                DelegatedAction.produce("t", ""),
                () -> {
                  throw new TimeoutException();
                }))
        .isInstanceOf(TimeoutException.class);
    assertThat(events).containsExactly("audit REQUEST_TIMED_OUT");
  }

  @Test
  void aReadOnlyConsoleAllowsOnlyReads() throws CallFailure {
    assertThatThrownBy(() -> guard.begin(user("", true), DelegatedAction.produce("t", "")))
        .hasMessageContaining("read-only");
    guard.begin(user("", true), DelegatedAction.readUnmasked("t"));
    assertThat(events).containsExactly("audit NONE");
  }

  private static Visitor user(String missingAcl, boolean readOnly) {
    return new Visitor(
        KafkaPrincipal.ANONYMOUS,
        InetAddress.getLoopbackAddress(),
        readOnly,
        (_, _, operation, type, name) ->
            !missingAcl.equals(operation + " on " + type + " " + name));
  }
}
