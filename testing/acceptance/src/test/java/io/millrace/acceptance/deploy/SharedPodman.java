package io.millrace.acceptance.deploy;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.support.TypeBasedParameterResolver;

/// Gives all test classes the same [Podman], and removes the containers after each test.
final class SharedPodman extends TypeBasedParameterResolver<Podman> implements AfterEachCallback {
  @Override
  public Podman resolveParameter(ParameterContext parameter, ExtensionContext context) {
    try {
      return shared(context).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    shared(context).removeContainers();
  }

  private static Podman shared(ExtensionContext context) {
    return context
        .getRoot()
        .getStore(ExtensionContext.Namespace.GLOBAL)
        .computeIfAbsent(Podman.class);
  }
}
