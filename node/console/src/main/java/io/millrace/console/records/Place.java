package io.millrace.console.records;

import io.millrace.admin.client.CallFailure;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Where a record is, as addresses of pages say it: `P.OFFSET`.
record Place(int partition, long offset) {

  private static final Pattern TEXT = Pattern.compile("(\\d{1,9})\\.(\\d{1,18})");

  static Place parse(@Nullable String text) throws CallFailure {
    Matcher place = TEXT.matcher(text == null ? "" : text);
    if (!place.matches()) {
      throw CallFailure.badRequest("A record is named by its partition and offset, such as 3.5396");
    }
    return new Place(Integer.parseInt(place.group(1)), Long.parseLong(place.group(2)));
  }
}
