package io.millrace.toolkit.cert;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The JDK's `keytool`, which every Java runtime has.
final class Keytool {
  /// The password reaches it by its environment, which other users cannot read.
  private static final String PASSWORD = "MILLRACE_STORE_PASSWORD";

  private Keytool() {}

  /// Makes a key pair and its certificate, which began a day ago: clocks differ.
  ///
  /// @param signer the alias that signs; empty for a certificate that signs itself
  static void generate(
      Path store,
      String password,
      String alias,
      String name,
      int days,
      List<String> extensions,
      String signer) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                "-genkeypair",
                "-alias",
                alias,
                "-keyalg",
                "EC",
                "-groupname",
                "secp256r1",
                "-dname",
                "CN=" + name,
                "-startdate",
                "-1d",
                "-validity",
                String.valueOf(days + 1),
                "-keystore",
                store.toString(),
                "-storetype",
                "PKCS12",
                "-storepass:env",
                PASSWORD));
    for (String extension : extensions) {
      command.add("-ext");
      command.add(extension);
    }
    if (!signer.isEmpty()) {
      command.add("-signer");
      command.add(signer);
    }
    run(command, password);
  }

  private static void run(List<String> command, String password) {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put(PASSWORD, password);
    // The agents and JMX ports in these are meant for the node.
    builder.environment().keySet().removeAll(Set.of("JAVA_TOOL_OPTIONS", "_JAVA_OPTIONS"));
    try {
      Process process = builder.start();
      process.getOutputStream().close();
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw CommandFailure.failed(
            "keytool failed to create the certificate: " + said.strip(), "");
      }
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "keytool cannot run: " + e.getMessage(),
          "keytool is part of the Java runtime: check JAVA_HOME",
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure(ExitCode.FAILED, "interrupted", "", e);
    }
  }
}
