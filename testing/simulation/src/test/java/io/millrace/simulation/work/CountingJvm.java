package io.millrace.simulation.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.rewrite.DeterministicLoader;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.LogManager;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs a load in a JVM whose allocations do not depend on the machine or the compiler's progress.
final class CountingJvm {

  /// `-Dcounts.sites=true` also prints the methods that do the most work.
  static final boolean BY_SITE = Boolean.getBoolean("counts.sites");

  private static final Pattern RESULT = Pattern.compile("(?m)^([\\w.-]+)=([\\d.]+)$");

  /// C1 has no escape analysis, so it allocates what the interpreter does. Objects have the layout
  /// of production, and `assert` is off as it is there.
  private static final List<String> OPTIONS =
      List.of(
          "-XX:TieredStopAtLevel=1",
          "-XX:ReservedCodeCacheSize=256m",
          "-XX:+UseCompactObjectHeaders",
          "-XX:+UseSerialGC",
          "-Xms1g",
          "-Xmx3g",
          "-XX:MetaspaceSize=512m",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote",
          "--enable-native-access=ALL-UNNAMED");

  private CountingJvm() {}

  /// Calls the load's static method `run(List<String>)`, and returns the counts that it printed.
  static Map<String, Double> run(Class<?> load, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(OPTIONS);
    command.add("-Dcounts.sites=" + BY_SITE);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(CountingJvm.class.getName(), load.getName()));
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    System.out.print(output);
    Map<String, Double> counts = new LinkedHashMap<>();
    for (Matcher result = RESULT.matcher(output); result.find(); ) {
      counts.put(result.group(1), Double.parseDouble(result.group(2)));
    }
    return counts;
  }

  public static void main(String[] arguments) throws ReflectiveOperationException {
    LogManager.getLogManager().reset();
    ClassLoader loader =
        new DeterministicLoader(CountingJvm.class.getClassLoader(), new Instrumenter(BY_SITE));
    Thread.currentThread().setContextClassLoader(loader);
    Method run = loader.loadClass(arguments[0]).getDeclaredMethod("run", List.class);
    run.setAccessible(true);
    run.invoke(null, List.of(arguments).subList(1, arguments.length));
  }
}
