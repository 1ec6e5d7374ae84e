package io.millrace.admin.sizing;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// A unit of work. Its cost is in `cpu-costs.properties`, whose lines `millrace bench --set sizing`
/// prints.
public enum CpuTerm {
  /// A request and its response at one broker, without their batches.
  REQUEST("cost.request.us", 1e-6),
  /// A batch, on each replica.
  APPEND("cost.append.us", 1e-6),
  /// A batch, for each group.
  READ("cost.read.us", 1e-6),
  GB_WRITTEN("cost.write.s.per.gb", 1),
  GB_SENT("cost.send.s.per.gb", 1),
  /// In addition to [#REQUEST].
  TLS_REQUEST("cost.tls.request.us", 1e-6),
  /// Encrypted or decrypted by a broker.
  GB_OF_TLS("cost.tls.s.per.gb", 1);

  private final String prefix;
  private final double secondsPerUnit;
  private final double cpuSeconds;

  CpuTerm(String key, double secondsPerUnit) {
    this.prefix = key + "=";
    this.secondsPerUnit = secondsPerUnit;
    String line =
        shippedFit().lines().filter(it -> it.startsWith(prefix)).findFirst().orElseThrow();
    this.cpuSeconds = secondsPerUnit * Double.parseDouble(line.substring(prefix.length()));
  }

  /// The text of `cpu-costs.properties`.
  public static String shippedFit() {
    try (InputStream in = CpuTerm.class.getResourceAsStream("cpu-costs.properties")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public double cpuSeconds() {
    return cpuSeconds;
  }

  /// This term's line in `cpu-costs.properties`.
  public String property(double seconds) {
    return prefix + String.format(Locale.ROOT, "%.2f", seconds / secondsPerUnit);
  }
}
