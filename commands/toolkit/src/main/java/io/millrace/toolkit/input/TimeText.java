package io.millrace.toolkit.input;

import io.millrace.admin.text.Unit;
import io.millrace.toolkit.CommandFailure;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A moment as people write it: `2026-12-21T10:00`, `2026-12-21`, `10:00` (today), `-2h`, `now`, or
/// the seconds or milliseconds since 1970. Without a zone it is the time of this machine.
public final class TimeText {
  private static final Pattern AGO = Pattern.compile("-?\\d.*[a-z]");
  private static final Pattern EPOCH = Pattern.compile("\\d{10}|\\d{13}");

  private TimeText() {}

  /// The moment, or null if the text is none.
  ///
  /// @param now with the zone of this machine
  public static @Nullable Instant parse(String text, ZonedDateTime now) {
    String written = text.strip().replace(' ', 'T');
    if (written.equalsIgnoreCase("now")) {
      return now.toInstant();
    }
    if (EPOCH.matcher(written).matches()) {
      long number = Long.parseLong(written);
      return written.length() == 10 ? Instant.ofEpochSecond(number) : Instant.ofEpochMilli(number);
    }
    if (AGO.matcher(written).matches()
        && Unit.MILLISECONDS.parse(written) instanceof BigDecimal ms) {
      return now.toInstant().minusMillis((long) Math.abs(ms.doubleValue()));
    }
    return calendar(written.toUpperCase(Locale.ROOT), now);
  }

  /// The moment.
  ///
  /// @param option where it was given, for the message
  /// @throws CommandFailure if the text is none
  public static Instant require(String option, String text, ZonedDateTime now) {
    Instant moment = parse(text, now);
    if (moment == null) {
      throw CommandFailure.usage(
          option + " " + text + " is not a valid time",
          "for example: 2026-12-21T10:00, 10:00, -2h or now");
    }
    return moment;
  }

  private static @Nullable Instant calendar(String written, ZonedDateTime now) {
    try {
      if (!written.contains("T")) {
        return written.contains("-")
            ? LocalDate.parse(written).atStartOfDay(now.getZone()).toInstant()
            : LocalTime.parse(written).atDate(now.toLocalDate()).atZone(now.getZone()).toInstant();
      }
      String clock = written.substring(written.indexOf('T'));
      boolean zoned = clock.endsWith("Z") || clock.contains("+") || clock.contains("-");
      return zoned
          ? OffsetDateTime.parse(written).toInstant()
          : LocalDateTime.parse(written).atZone(now.getZone()).toInstant();
    } catch (DateTimeException _) {
      return null;
    }
  }
}
