package io.millrace.cli.command;

import io.millrace.admin.text.Unit;
import java.math.BigDecimal;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/// Parses all numeric options with [Unit]. An option's `paramLabel` selects the unit, so that the
/// help and the parser agree. Options with other labels are counts.
public final class QuantityOptions {
  private static final List<Class<?>> TYPES =
      List.of(
          short.class,
          Short.class,
          int.class,
          Integer.class,
          long.class,
          Long.class,
          double.class,
          Double.class);

  private QuantityOptions() {}

  /// Applies to the command and its subcommands.
  public static void addTo(CommandLine command) {
    TYPES.forEach(type -> registerCount(command, type));
    addUnits(command);
  }

  @SuppressWarnings("unchecked") // Class.cast does not support primitive types.
  private static <T> void registerCount(CommandLine command, Class<T> type) {
    command.registerConverter(type, text -> (T) convert(text, "N", type));
  }

  private static void addUnits(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    for (OptionSpec option : List.copyOf(spec.options())) {
      String label = option.paramLabel();
      if (TYPES.contains(option.type()) && unit(label) != Unit.COUNT) {
        spec.remove(option)
            .addOption(
                option.toBuilder().converters(text -> convert(text, label, option.type())).build());
      } else if (!spec.usageMessage().sortOptions() && option.group() == null) {
        // Keeps the declared order in the help.
        spec.remove(option).addOption(option);
      }
    }
    command.getSubcommands().values().forEach(QuantityOptions::addUnits);
  }

  private static Unit unit(String label) {
    return switch (label) {
      case "N/S" -> Unit.PER_SECOND;
      case "PERCENT" -> Unit.PERCENT;
      case "BYTES" -> Unit.BYTES;
      case "GB" -> Unit.GB;
      case "TB" -> Unit.TB;
      case "BYTES/S" -> Unit.BYTES_PER_SECOND;
      case "MB/S" -> Unit.MB_PER_SECOND;
      case "GBIT/S" -> Unit.GBIT_PER_SECOND;
      case "MS" -> Unit.MILLISECONDS;
      case "SECONDS" -> Unit.SECONDS;
      case "MINUTES" -> Unit.MINUTES;
      case "HOURS" -> Unit.HOURS;
      case "DAYS" -> Unit.DAYS;
      default -> Unit.COUNT;
    };
  }

  private static Number convert(String text, String label, Class<?> type) {
    Unit unit = unit(label);
    String number = unit == Unit.COUNT ? "number" : "number of " + label;
    BigDecimal value = unit.parse(text);
    if (value == null) {
      throw new TypeConversionException(
          "'" + text + "' is not a " + number + "; for example: " + unit.examples());
    }
    if (type == double.class || type == Double.class) {
      return value.doubleValue();
    }
    if (unit.parseWhole(text) == null) {
      throw new TypeConversionException("'" + text + "' is not a whole " + number);
    }
    try {
      if (type == short.class || type == Short.class) {
        return value.shortValueExact();
      }
      if (type == int.class || type == Integer.class) {
        return value.intValueExact();
      }
      return value.longValueExact();
    } catch (ArithmeticException _) {
      throw new TypeConversionException("'" + text + "' is out of range");
    }
  }
}
