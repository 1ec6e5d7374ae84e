package io.millrace.connect.worker;

import io.millrace.admin.report.ConnectFailure;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.process.Jars;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;

/// Kafka's `ConnectDistributed`, in an isolated class loader of this process. Signals reach the
/// worker directly, and no password passes through a command line.
public final class ConnectRuntime {
  private static final String MAIN_CLASS = "org.apache.kafka.connect.cli.ConnectDistributed";
  private static final String LOG_CONFIG = "log4j2.configurationFile";

  private final Object connect;

  private ConnectRuntime(Object connect) {
    this.connect = connect;
  }

  /// @param source a Kafka version, or a directory such as `libs` of a Kafka distribution
  public static Jars locate(Console console, String source) throws IOException {
    if (Files.isDirectory(Path.of(source))) {
      return new Jars(Path.of(source).toAbsolutePath());
    }
    if (!source.matches("\\d[\\w.-]*")) {
      throw CommandFailure.usage(
          "--runtime " + source + " is neither a Kafka version nor a directory", "");
    }
    return Jars.fetch(
        console,
        List.of(
            "org.apache.kafka:connect-runtime:" + source,
            "org.apache.kafka:connect-basic-auth-extension:" + source,
            "org.apache.logging.log4j:log4j-slf4j-impl:2.25.5",
            "org.apache.logging.log4j:log4j-core:2.25.5"));
  }

  /// Starts the worker, which registers its own shutdown hook.
  public static ConnectRuntime start(Jars jars, Plugins plugins, Map<String, String> properties)
      throws IOException {
    System.getProperties()
        .putIfAbsent(
            LOG_CONFIG, String.valueOf(ConnectRuntime.class.getResource("log4j2.properties")));
    System.clearProperty("slf4j.provider");
    ClassLoader loader = jars.newClassLoader(plugins.classPath());
    Thread.currentThread().setContextClassLoader(loader);
    try {
      Class<?> main = loader.loadClass(MAIN_CLASS);
      Object launcher = main.getConstructor(String[].class).newInstance((Object) new String[0]);
      return new ConnectRuntime(
          main.getMethod("startConnect", Map.class).invoke(launcher, properties));
    } catch (InvocationTargetException e) {
      throw CommandFailure.failed(
          "the worker did not start: " + ConnectFailure.rootCause(Utils.stackTrace(e)), "");
    } catch (ReflectiveOperationException | LinkageError e) {
      throw CommandFailure.usage(
          jars.directory() + " has no usable Connect runtime: " + e,
          "use the libs directory of Apache Kafka 4");
    }
  }

  /// The advertised URL of the REST API.
  public String url() {
    return call(call(connect, "rest"), "advertisedUrl").toString().replaceAll("/$", "");
  }

  /// Whether the worker has joined its group and read its topics.
  public boolean isReady() {
    return (boolean) call(call(connect, "herder"), "isReady");
  }

  public void awaitStop() {
    call(connect, "awaitStop");
  }

  private static Object call(Object target, String method) {
    try {
      return target.getClass().getMethod(method).invoke(target);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
