package io.millrace.acceptance.rolling;

import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.programs.FormatAndStartKafka;
import java.nio.file.Path;
import java.util.List;

/// A broker implementation that can run a node of a [RollingCluster].
@FunctionalInterface
public interface Software {

  String CLUSTER_ID = "MkU3OEVBNTcwNTJENDM2Qg";

  /// The distribution under test.
  Software CURRENT = properties -> Millrace.command(startArguments(properties));

  /// The command that starts a node, and formats it if necessary.
  Program node(Path properties);

  /// An earlier release of Millrace.
  static Software millrace(String classPath) {
    return properties ->
        Program.ofJava(classPath, "io.millrace.cli.Main", startArguments(properties));
  }

  static Software kafka(String classPath) {
    return properties ->
        Program.ofJava(
            List.of(
                "-Xmx384m", "-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"),
            classPath,
            FormatAndStartKafka.class.getName(),
            properties.toString(),
            CLUSTER_ID);
  }

  private static String[] startArguments(Path properties) {
    return new String[] {"start", "-c", properties.toString(), "--cluster-id", CLUSTER_ID};
  }
}
