package io.millrace.acceptance.tier;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// S3Proxy as a process of its own, behind a [Gate]. It checks signatures and keeps objects as
/// files.
final class S3Server implements AutoCloseable {
  static final String SECRET = "secret-of-the-test";

  final Gate gate;
  private final Path directory = Suite.scratchDirectory("s3");
  private final Path bucket = directory.resolve("data/bucket");
  private final Program.Running process;

  S3Server() throws IOException {
    int port = FreePorts.chooseOne();
    Files.createDirectories(bucket);
    Path config =
        Files.write(
            directory.resolve("s3proxy.conf"),
            List.of(
                "s3proxy.endpoint=http://127.0.0.1:" + port,
                "s3proxy.authorization=aws-v2-or-v4",
                "s3proxy.identity=test",
                "s3proxy.credential=" + SECRET,
                "jclouds.provider=filesystem-nio2",
                "jclouds.filesystem.basedir=" + bucket.getParent()));
    process =
        Program.ofJava(
                Suite.target().resolve("clients/s3/*").toString(),
                "org.gaul.s3proxy.Main",
                "--properties",
                config.toString())
            .start();
    Await.untilTrue(
        "the S3 server listens",
        () -> {
          if (!process.isAlive()) {
            throw new AssertionError(process.out() + process.err());
          }
          try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
          } catch (IOException _) {
            return false;
          }
        });
    gate = new Gate(port);
  }

  /// Nothing is left for the SDK to look up.
  List<String> settings(String prefix) {
    return List.of(
        "tier.store=s3://bucket/" + prefix,
        "tier.s3.endpoint=http://127.0.0.1:" + gate.port(),
        "tier.s3.region=us-east-1",
        "tier.s3.access.key.id=test",
        "tier.s3.secret.access.key=" + SECRET);
  }

  /// The objects whose keys hold a match of `regex`.
  List<Path> objects(String regex) throws IOException {
    try (Stream<Path> files = Files.walk(bucket)) {
      return files
          .filter(Files::isRegularFile)
          .filter(file -> file.toString().matches(".*" + regex + ".*"))
          .sorted()
          .toList();
    }
  }

  @Override
  public void close() throws IOException {
    gate.close();
    process.close();
    Suite.delete(directory);
  }
}
