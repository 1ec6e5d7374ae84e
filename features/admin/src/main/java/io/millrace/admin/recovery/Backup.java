package io.millrace.admin.recovery;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.runtime.Invariant;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.utils.Utils;

/// A cluster's definitions and group offsets at one time, without records.
///
/// The stored form is the line `millrace-backup 1 SHA-256`, followed by the JSON that it covers.
///
/// @param lacks the parts of that cluster that a restore does not bring back
/// @param offsetsMissing whether a group coordinator was unavailable
public record Backup(
    String clusterId,
    String incarnationId,
    long createdMs,
    BackupContents contents,
    List<String> lacks,
    boolean offsetsMissing) {
  /// Begins one of [#lacks]. It is stored, so it must not change.
  public static final String NO_CREDENTIALS =
      "credentials, because the brokers have no backup.key.file";

  private static final String MAGIC = "millrace-backup ";
  private static final String HEADER = MAGIC + "1 ";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /// `TIME-INCARNATION`, so ids sort by time.
  public String id() {
    return TIME.format(Instant.ofEpochMilli(createdMs)) + "-" + incarnationId;
  }

  /// The one of [#lacks] that names omitted users and secret settings.
  public Optional<String> missingCredentials() {
    return lacks.stream().filter(part -> part.startsWith(NO_CREDENTIALS)).findFirst();
  }

  /// A backup without the cluster's credentials needs consent.
  public Review review() {
    return Review.of(
        missingCredentials().stream()
            .map(part ->
                Risk.of(Risk.Kind.LOSES_ACCESS, "backup", "It lacks " + part + ".")
                    .requiringConsent())
            .toList());
  }

  public static String incarnationOf(String id) {
    return id.substring(id.indexOf('-') + 1);
  }

  public String encode() {
    String json = ApiJson.write(this) + "\n";
    return HEADER + digest(json) + "\n" + json;
  }

  /// @throws IOException if the text is not an intact backup
  public static Backup decode(String text) throws IOException {
    if (!text.startsWith(HEADER)) {
      throw new IOException(
          text.startsWith(MAGIC)
              ? "the backup needs a later release"
              : "this is not a Millrace backup");
    }
    String json = text.substring(text.indexOf('\n') + 1);
    if (!text.startsWith(HEADER + digest(json) + "\n")) {
      throw new IOException("the backup is damaged: its checksum is wrong");
    }
    try {
      return ApiJson.read(Backup.class, json);
    } catch (SerializationException e) {
      throw new IOException("the backup is malformed", e);
    }
  }

  private static String digest(String json) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(Utils.utf8(json)));
    } catch (NoSuchAlgorithmException e) {
      throw Invariant.broken("every JDK has SHA-256", e);
    }
  }
}
