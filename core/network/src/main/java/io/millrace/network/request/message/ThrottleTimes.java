package io.millrace.network.request.message;

import static java.lang.invoke.MethodType.methodType;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// Sets and reads the throttle time of Kafka's response messages, which have no common interface
/// for it.
public final class ThrottleTimes {

  /// The setter of each class; null where the response has no throttle time.
  private static final ClassValue<@Nullable MethodHandle> SETTERS =
      new ClassValue<>() {
        @Override
        protected @Nullable MethodHandle computeValue(Class<?> type) {
          try {
            return MethodHandles.publicLookup()
                .findVirtual(type, "setThrottleTimeMs", methodType(type, int.class))
                .asType(methodType(void.class, ApiMessage.class, int.class));
          } catch (NoSuchMethodException | IllegalAccessException e) {
            return null;
          }
        }
      };

  private ThrottleTimes() {}

  /// What the controller has written into its answer to a change of topics.
  public static int get(ApiMessage response) {
    return switch (response) {
      case CreateTopicsResponseData data -> data.throttleTimeMs();
      case DeleteTopicsResponseData data -> data.throttleTimeMs();
      case CreatePartitionsResponseData data -> data.throttleTimeMs();
      default -> 0;
    };
  }

  public static void set(ApiMessage response, int throttleMs) {
    MethodHandle setter = SETTERS.get(response.getClass());
    if (setter == null) {
      return;
    }
    try {
      setter.invokeExact(response, throttleMs);
    } catch (Throwable e) {
      throw new IllegalStateException("no throttle time in " + response, e);
    }
  }
}
