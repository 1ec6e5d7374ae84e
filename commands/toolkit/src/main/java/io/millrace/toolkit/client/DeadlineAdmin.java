package io.millrace.toolkit.client;

import io.millrace.toolkit.Deadline;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.AbstractOptions;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/// An admin client whose requests time out by the command's [Deadline], so that the command can
/// still print a partial result or name the request that failed.
public final class DeadlineAdmin implements InvocationHandler {

  /// Lets a command finish with the brokers that respond, after another has used up its time.
  private static final long MIN_TIMEOUT_MS = 700;

  private final Admin admin;
  private final Deadline deadline = Deadline.current();

  private DeadlineAdmin(Admin admin) {
    this.admin = admin;
  }

  /// Replaces [Admin#create] in commands. Closing the client does not wait for pending requests.
  public static Admin create(Map<String, Object> config) {
    var handler = new DeadlineAdmin(Admin.create(config));
    handler.deadline.renew(); // Loading the client's classes is no wait for the cluster.
    return (Admin)
        Proxy.newProxyInstance(Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, handler);
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    if (method.getName().equals("close")) {
      admin.close(Duration.ZERO);
      return null;
    }
    if (method.isDefault()) {
      // These add default options and call the proxy again.
      return InvocationHandler.invokeDefault(proxy, method, arguments);
    }
    if (deadline.hasExpired()) {
      throw new TimeoutException("not sent, because the command has timed out");
    }
    if (arguments == null
        || !(arguments[arguments.length - 1] instanceof AbstractOptions<?> options)) {
      return call(method, arguments);
    }
    Integer ownMs = options.timeoutMs();
    deadline.remaining().ifPresent(left -> options.timeoutMs(timeoutMs(ownMs, left.toMillis())));
    try {
      return call(method, arguments);
    } finally {
      options.timeoutMs(ownMs);
    }
  }

  /// A caller that sets its own time-out continues after it, so half of the time is kept back.
  private static int timeoutMs(@Nullable Integer ownMs, long leftMs) {
    return ownMs == null
        ? (int) Math.clamp(leftMs, MIN_TIMEOUT_MS, Integer.MAX_VALUE)
        : (int) Math.min(ownMs, Math.max(MIN_TIMEOUT_MS, leftMs / 2));
  }

  private @Nullable Object call(Method method, Object @Nullable [] arguments) throws Throwable {
    try {
      return method.invoke(admin, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }
}
