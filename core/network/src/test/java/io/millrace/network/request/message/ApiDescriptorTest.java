package io.millrace.network.request.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.network.request.connection.ApiTable;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class ApiDescriptorTest {
  private final ApiTable commits =
      ApiTable.builder().serve(ApiKeys.OFFSET_COMMIT, (_, _, _) -> {}).build();

  @Test
  void theTableHasEveryStableVersionOfTheLibrary() {
    assertThat(ApiKeys.values())
        .filteredOn(api -> ApiDescriptor.of(api).maxVersion() != api.latestVersion(false))
        .as("implement the new versions of these APIs, and then raise them in ApiDescriptor")
        .isEmpty();
  }

  @Test
  void anInterceptorWrapsOnlyTheApisThatListIt() {
    var handler = commits.handler(ApiKeys.OFFSET_COMMIT);

    assertThat(
            commits
                .intercept(Interceptor.RELAY, _ -> (_, _, _) -> {})
                .handler(ApiKeys.OFFSET_COMMIT))
        .isSameAs(handler);
    assertThat(
            commits
                .intercept(Interceptor.REVIEW, _ -> (_, _, _) -> {})
                .handler(ApiKeys.OFFSET_COMMIT))
        .isNotSameAs(handler);
  }

  @Test
  void interceptorsCannotBeAssembledInAnotherOrder() {
    ApiTable reviewed =
        commits
            .intercept(Interceptor.OFFSET_TRASH, UnaryOperator.identity())
            .intercept(Interceptor.REVIEW, UnaryOperator.identity());

    assertThatThrownBy(() -> reviewed.intercept(Interceptor.CLOCK_CHECK, UnaryOperator.identity()))
        .hasMessage("CLOCK_CHECK is out of order for OFFSET_COMMIT");
  }
}
