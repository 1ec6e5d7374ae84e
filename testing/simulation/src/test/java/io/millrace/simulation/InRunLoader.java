package io.millrace.simulation;

import java.lang.reflect.Method;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/// Executes each test on a new instance of its class in the [SharedLoader], where simulated
/// clusters are deterministic. Parameters must be classes of the platform.
public final class InRunLoader implements InvocationInterceptor {
  @Override
  public void interceptTestMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context) {
    invocation.skip();
    Method test = call.getExecutable();
    SharedLoader.RUNS.call(
        call.getTargetClass(),
        test.getName(),
        test.getParameterTypes(),
        call.getArguments().toArray());
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context) {
    interceptTestMethod(invocation, call, context);
  }
}
