package io.millrace.spi.management;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.real.RealWorld;
import io.millrace.security.Caller;
import java.net.InetAddress;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.errors.InvalidUpdateVersionException;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ChangeCoordinatorTest {
  private static final Operation<String, Integer> CHANGE =
      new Operation<>(
          "change", 1, Operation.Kind.CHANGE, "", String.class, new TypeReference<>() {}, null);

  @AutoClose private final RealWorld world = RealWorld.builder().loops(1).build();

  @Test
  void anOutdatedPlanIsReplaced() {
    assertThat(applyWithOutdatedPlans(1)).isEqualTo("2");
  }

  @Test
  void aLastingConflictIsReported() {
    assertThatThrownBy(() -> applyWithOutdatedPlans(99))
        .hasCauseInstanceOf(InvalidUpdateVersionException.class);
  }

  /// Returns the number of the plan that was applied.
  private String applyWithOutdatedPlans(int outdated) {
    var handler =
        new ChangeHandler<String, Integer>() {
          private int plans;

          @Override
          public CompletionStage<Integer> plan(OperationContext context, String request) {
            return CompletableFuture.completedFuture(++plans);
          }

          @Override
          public CompletionStage<?> apply(OperationContext context, String id, Integer plan) {
            return plan > outdated
                ? CompletableFuture.completedFuture(plan)
                : CompletableFuture.failedFuture(Errors.INVALID_UPDATE_VERSION.exception());
          }

          @Override
          public ChangeHandler.AuditEntry auditEntry(String request) {
            return new ChangeHandler.AuditEntry(ResourceType.CLUSTER, "", request);
          }
        };
    var listener = new ListenerName("A");
    var caller =
        new Caller(
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            KafkaPrincipal.ANONYMOUS,
            listener,
            SecurityProtocol.PLAINTEXT,
            InetAddress.getLoopbackAddress(),
            "",
            ClientInformation.EMPTY);
    EventLoop loop = world.loops().getFirst();
    var changes = new ChangeCoordinator(null, listener, loop, (_, _, _, _) -> {});
    var entry = new OperationRegistry.Entry<>(CHANGE, handler::plan, handler);
    return CompletableFuture.completedFuture("request")
        .thenComposeAsync(
            it -> changes.applyOnce(new OperationContext(caller, null, Set.of()), entry, "id", it),
            loop)
        .join();
  }
}
