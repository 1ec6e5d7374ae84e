package io.millrace.cli.load;

import static io.millrace.metadata.json.PlainJson.JSON;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.load.Step;
import io.millrace.toolkit.load.client.Verdict;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;

/// The output of `millrace load --json`, read from a file.
record SavedResult(Path file, JsonNode json, Step step, Verdict verdict, Histogram latencyMicros) {
  /// HdrHistogram's compressed form in Base64, as in its log files.
  static String encode(Histogram histogram) {
    ByteBuffer bytes = ByteBuffer.allocate(histogram.getNeededByteBufferCapacity());
    int length = histogram.encodeIntoCompressedByteBuffer(bytes);
    return Base64.getEncoder().encodeToString(Arrays.copyOf(bytes.array(), length));
  }

  static SavedResult read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      JsonNode json =
          JSON.reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).readTree(in);
      if (json.has("error") && !json.has("result")) {
        throw CommandFailure.failed(
            file + ": that load has no result: " + json.path("error").asText(), "repeat it");
      }
      if (!json.has("topic") || !json.has("latency_histogram")) {
        throw invalid(file, "not the result of a single load with its histogram");
      }
      return parse(file, json);
    } catch (JacksonException _) {
      throw invalid(file, "not one JSON document");
    } catch (NoSuchFileException _) {
      throw invalid(file, "no such file");
    } catch (IOException e) {
      throw invalid(file, "cannot be read: " + e.getMessage());
    } catch (IllegalArgumentException e) {
      throw invalid(file, String.valueOf(e.getMessage()));
    }
  }

  private static SavedResult parse(Path file, JsonNode json) {
    JsonNode result = json.path("result");
    JsonNode check = json.path("check");
    Histogram latency = decode(json.path("latency_histogram").asText());
    latency.setStartTimeStamp(count(json, "started_ms"));
    var step =
        new Step(
            number(result, "rate"),
            number(result, "seconds"),
            count(result, "acknowledged"),
            count(result, "unsent"),
            count(result, "retries"),
            count(result, "throttled"),
            number(result, "p50_ms"),
            number(result, "p99_ms"),
            number(result, "p999_ms"),
            number(result, "max_ms"),
            number(result, "send_delay_p99_ms"),
            number(result, "generator_busy"));
    var verdict =
        new Verdict(
            count(check, "acknowledged"),
            count(check, "lost"),
            count(check, "duplicated"),
            count(check, "reordered"),
            count(check, "corrupt"),
            count(check, "unread"));
    if (verdict.passed() && latency.getTotalCount() < step.acknowledged()) {
      throw new IllegalArgumentException("latency_histogram lacks records");
    }
    return new SavedResult(file, json, step, verdict, latency);
  }

  private static Histogram decode(String text) {
    try {
      return Histogram.decodeFromCompressedByteBuffer(
          ByteBuffer.wrap(Base64.getDecoder().decode(text)), 0);
    } catch (DataFormatException | RuntimeException e) {
      throw new IllegalArgumentException("latency_histogram is damaged", e);
    }
  }

  private static long count(JsonNode object, String name) {
    return (long) number(object, name);
  }

  private static double number(JsonNode object, String name) {
    JsonNode value = object.path(name);
    if (!value.isNumber() || value.doubleValue() < 0) {
      throw new IllegalArgumentException(name + " is missing or invalid");
    }
    return value.doubleValue();
  }

  private static CommandFailure invalid(Path file, String reason) {
    return CommandFailure.usage(
        "--merge " + file + ": " + reason,
        "give the output of millrace load --json, of release 0.6 or later");
  }

  double startSeconds() {
    return latencyMicros.getStartTimeStamp() / 1e3;
  }

  double endSeconds() {
    return startSeconds() + step.seconds();
  }
}
