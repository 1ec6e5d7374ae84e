package io.millrace.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/// A Java runtime with Fray's instrumentation. Fray's Maven plug-in cannot build one from a JDK
/// without `jmods`, such as Temurin.
final class FrayRuntime {
  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final Path HOME = Path.of("target", "fray-jdk-" + Runtime.version());
  private static final Path AGENT = HOME.resolve("libjvmti.so").toAbsolutePath();

  private FrayRuntime() {}

  static void run(Class<?> main, String... arguments) throws IOException, InterruptedException {
    if (!Files.exists(AGENT)) {
      build();
    }
    List<String> command =
        new ArrayList<>(
            List.of(
                HOME + "/bin/java",
                "-ea",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-agentpath:" + AGENT,
                "-javaagent:" + jars("fray-instrumentation-agent")));
    Stream.of("lang", "lang.reflect", "io", "util", "util.concurrent", "util.concurrent.atomic")
        .forEach(name -> command.add("--add-opens=java.base/java." + name + "=ALL-UNNAMED"));
    System.getProperties().stringPropertyNames().stream()
        .filter(name -> name.startsWith("concurrency."))
        .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
    command.addAll(List.of("-cp", CLASS_PATH, main.getName()));
    command.addAll(List.of(arguments));
    execute(command);
  }

  private static void build() throws IOException, InterruptedException {
    Utils.delete(HOME.toFile());
    String plugin =
        jars("fray-runtime|fray-instrumentation-(base|jdk)|kotlin-(stdlib|reflect)|asm");
    execute(
        List.of(
            System.getProperty("java.home") + "/bin/jlink",
            "-J-javaagent:" + jars("fray-instrumentation-jdk"),
            "-J--module-path=" + plugin,
            "-J--class-path=" + plugin,
            "-J--add-modules=org.pastalab.fray.instrumentation.jdk",
            "--output=" + HOME,
            "--add-modules=java.instrument,java.logging,java.management,java.rmi,jdk.unsupported",
            "--release-info=add:IMPLEMENTOR=Fray",
            "--fray-instrumentation"));
    try (InputStream agent = FrayRuntime.class.getResourceAsStream("/libjvmti.so")) {
      Files.copy(agent, AGENT);
    }
  }

  private static String jars(String artifacts) {
    return Stream.of(CLASS_PATH.split(File.pathSeparator))
        .filter(entry -> new File(entry).getName().matches("(" + artifacts + ")-.*"))
        .collect(Collectors.joining(File.pathSeparator));
  }

  private static void execute(List<String> command) throws IOException, InterruptedException {
    Path log = Path.of("target", "fray.log");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    process.waitFor(10, TimeUnit.MINUTES);
    assertThat(process.destroyForcibly().waitFor()).as("%s", Files.readString(log)).isZero();
  }
}
