package io.millrace.console.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.text.Counts;
import io.millrace.admin.text.Unit;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/// Reads the fields of a form as the command line reads its arguments.
public final class Fields {
  private Fields() {}

  /// Without surrounding blanks, which a shell drops too. Empty if the field is missing.
  public static String name(JsonNode request, String field) {
    return request.path(field).asText("").strip();
  }

  /// A whole number such as `1,000`; null if the field is missing or blank.
  public static @Nullable Long number(JsonNode request, String field, long max) throws CallFailure {
    String text = name(request, field);
    if (text.isEmpty()) {
      return null;
    }
    BigDecimal number = Unit.COUNT.parseWhole(text);
    if (number == null || number.signum() < 0 || number.compareTo(BigDecimal.valueOf(max)) > 0) {
      throw CallFailure.badRequest(
          "The field %s takes a whole number%s, such as 3 or 1,000"
              .formatted(
                  field,
                  max == Long.MAX_VALUE
                      ? " that is not negative"
                      : " from 0 to " + Counts.grouped(max)));
    }
    return number.longValue();
  }
}
