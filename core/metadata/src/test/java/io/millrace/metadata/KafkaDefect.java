package io.millrace.metadata;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/// Marks a test that asserts a defect of Kafka's libraries, without the workaround. It fails when
/// Kafka fixes the defect, and then quotes the test's row in `docs/internals/kafka-libraries.md`.
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Tag("kafka-defect")
@ExtendWith(KafkaDefect.FailureMessage.class)
public @interface KafkaDefect {

  /// Names the defect and its workaround in a failure.
  final class FailureMessage implements TestExecutionExceptionHandler {

    private static final Path PAGE = Path.of("../../docs/internals/kafka-libraries.md");

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure)
        throws Throwable {
      String test =
          "`%s.%s`"
              .formatted(
                  context.getRequiredTestClass().getSimpleName(),
                  context.getRequiredTestMethod().getName());
      String[] row =
          Files.readAllLines(PAGE).stream()
              .filter(line -> line.startsWith("| ") && line.contains(test))
              .findFirst()
              .orElseThrow(() -> failure)
              .split(" \\| ", -1);
      throw new AssertionError(
          "Kafka may have fixed this defect: %s. If so, delete the workaround in %s."
              .formatted(row[1], row[2]),
          failure);
    }
  }
}
