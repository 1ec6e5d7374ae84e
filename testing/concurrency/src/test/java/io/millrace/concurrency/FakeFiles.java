package io.millrace.concurrency;

import io.millrace.runtime.DiskFile;
import java.lang.reflect.Proxy;
import java.util.function.Consumer;

/// Files that only report their calls.
public final class FakeFiles {
  private FakeFiles() {}

  /// @param onCall receives each method's name
  public static DiskFile reporting(Consumer<String> onCall) {
    return (DiskFile)
        Proxy.newProxyInstance(
            DiskFile.class.getClassLoader(),
            new Class<?>[] {DiskFile.class},
            (file, method, _) -> {
              onCall.accept(method.getName());
              return method.getReturnType() == int.class ? 0 : file;
            });
  }
}
