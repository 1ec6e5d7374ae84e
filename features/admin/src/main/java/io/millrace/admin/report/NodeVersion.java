package io.millrace.admin.report;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/// The version of Millrace that a node runs.
public record NodeVersion(String version) {
  public static final NodeVersion CURRENT = read();

  /// Not collected from all brokers: during an upgrade, the collecting one could lack it.
  public static final Operation<Operation.NoParameters, NodeVersion> OPERATION =
      Operation.status(
          "version",
          "The version of the broker that receives the request.",
          Operation.NoParameters.class,
          new TypeReference<>() {});

  private static NodeVersion read() {
    try (InputStream in = NodeVersion.class.getResourceAsStream("version.txt")) {
      return new NodeVersion(new String(in.readAllBytes(), StandardCharsets.UTF_8).strip());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
