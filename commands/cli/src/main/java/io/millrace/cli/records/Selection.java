package io.millrace.cli.records;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.search.Query;
import io.millrace.admin.records.search.QueryParser;
import io.millrace.admin.records.view.TopicView;
import io.millrace.toolkit.CommandFailure;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Which records `consume` prints; the others are passed over.
final class Selection {
  @Option(names = "--key", paramLabel = "TEXT", description = "Only records with exactly this key.")
  @Nullable String key;

  @Option(
      names = "--grep",
      paramLabel = "REGEX",
      description = "Only records whose value matches this regular expression; (?i) ignores case.")
  @Nullable String grep;

  @Option(
      names = "--query",
      paramLabel = "TEXT",
      description =
          "Only records that match this search of the console, e.g. 'origin=DFW and delay>60'.")
  @Nullable String search;

  private @Nullable Query query;
  private byte @Nullable [] keyBytes;
  private @Nullable Pattern pattern;

  /// @throws CommandFailure if the expression is none
  void resolve() {
    keyBytes = key == null ? null : key.getBytes(StandardCharsets.UTF_8);
    pattern = compile("--grep", grep);
    try {
      query = search == null ? null : QueryParser.parse(search);
    } catch (CallFailure e) {
      throw CommandFailure.usage(
          "--query is not valid: " + e.getMessage(), "for example: 'key:4711 and amount>100'");
    }
  }

  /// Null if the option is not given.
  static @Nullable Pattern compile(String option, @Nullable String regex) {
    try {
      return regex == null ? null : Pattern.compile(regex);
    } catch (PatternSyntaxException e) {
      throw CommandFailure.usage(
          option + " " + regex + " is not a valid regular expression: " + e.getDescription(),
          "escape special characters with \\");
    }
  }

  boolean filters() {
    return key != null || grep != null || search != null;
  }

  boolean includes(ConsumerRecord<byte[], byte[]> record) {
    if (keyBytes != null && !Arrays.equals(keyBytes, record.key())) {
      return false;
    }
    if (query != null && !query.selects(StoredRecord.of(record), TopicView.plain(record.topic()))) {
      return false;
    }
    byte[] value = record.value();
    return pattern == null
        || value != null && pattern.matcher(new String(value, StandardCharsets.UTF_8)).find();
  }
}
