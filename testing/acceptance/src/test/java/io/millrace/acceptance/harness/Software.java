package io.millrace.acceptance.harness;

import io.millrace.acceptance.programs.FormatAndStartKafka;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A broker implementation that can run a [NodeProcess].
@FunctionalInterface
public interface Software {

  /// The distribution under test.
  Software MILLRACE = new Distribution();

  Kafka KAFKA = Kafka.PINNED;

  /// The command that starts a node.
  ///
  /// @param options format the node unless it is formatted already
  /// @param jvmOptions separated by spaces
  Program command(Path properties, List<String> options, String jvmOptions);

  /// An earlier release of Millrace.
  static Software millrace(String classPath) {
    return (properties, options, jvmOptions) ->
        Program.ofJava(
            split("-Xmx256m " + jvmOptions),
            classPath,
            "io.millrace.cli.Main",
            concat(List.of("start", "-c", properties.toString()), options));
  }

  static Software kafka(String classPath) {
    return (properties, options, jvmOptions) ->
        Program.ofJava(
            split(
                "-Xmx512m -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote "
                    + jvmOptions),
            classPath,
            FormatAndStartKafka.class.getName(),
            concat(List.of(properties.toString()), options));
  }

  private static List<String> split(String options) {
    return List.of(options.strip().split(" "));
  }

  private static String[] concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toArray(String[]::new);
  }

  /// The build under test, through its launcher.
  record Distribution() implements Software {
    @Override
    public Program command(Path properties, List<String> options, String jvmOptions) {
      Program start =
          Millrace.command(concat(List.of("start", "-c", properties.toString()), options));
      return jvmOptions.isEmpty() ? start : start.with("MILLRACE_OPTS", jvmOptions);
    }

    @Override
    public String toString() {
      return "Millrace";
    }
  }

  /// The releases of Apache Kafka whose jars the build copies.
  enum Kafka implements Software {
    PINNED,
    V4_3,
    V3_9;

    String classPath() {
      return switch (this) {
        case PINNED -> Suite.classPath();
        case V4_3 -> Suite.classPathOfTheReleaseBefore();
        case V3_9 -> Suite.classPathOfKafka("3.9");
      };
    }

    @Override
    public Program command(Path properties, List<String> options, String jvmOptions) {
      return kafka(classPath()).command(properties, options, jvmOptions);
    }

    @Override
    public String toString() {
      return "Kafka " + name();
    }
  }
}
