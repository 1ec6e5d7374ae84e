package io.millrace.server;

/// One name in the metrics for a thread and all threads that descend from it. It is their context
/// class loader, because that is inherited, and other threads can read it.
public final class ThreadLabel extends ClassLoader {
  private ThreadLabel(String name) {
    super(name, Thread.currentThread().getContextClassLoader());
  }

  public static void setForThisThread(String name) {
    Thread.currentThread().setContextClassLoader(new ThreadLabel(name));
  }

  /// The thread's label, or else its name.
  static String of(Thread thread) {
    return thread.getContextClassLoader() instanceof ThreadLabel label
        ? label.getName()
        : thread.getName();
  }
}
