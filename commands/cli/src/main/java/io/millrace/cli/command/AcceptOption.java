package io.millrace.cli.command;

import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// The `--accept` option of commands that can lose data.
public final class AcceptOption {
  @Option(
      names = "--accept",
      paramLabel = "RISK",
      split = ",",
      converter = KindConverter.class,
      description = "Proceed despite a risk that the plan names, such as loses-records.")
  List<Risk.Kind> kinds = new ArrayList<>();

  /// The value of a request's `accept` parameter.
  public List<String> names() {
    return kinds.stream().distinct().map(Risk.Kind::toString).toList();
  }

  /// @throws CommandFailure if the change is refused, or a risk lacks consent
  public void require(Review review) {
    try {
      review.requireAccepted(names());
    } catch (PolicyViolationException e) {
      throw new CommandFailure(ExitCode.FAILED, String.valueOf(e.getMessage()), "", e);
    }
  }

  static final class KindConverter implements ITypeConverter<Risk.Kind> {
    @Override
    public Risk.Kind convert(String name) {
      try {
        return Risk.Kind.parse(name);
      } catch (InvalidRequestException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }
}
