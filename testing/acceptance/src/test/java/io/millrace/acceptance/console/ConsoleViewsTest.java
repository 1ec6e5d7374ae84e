package io.millrace.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Live tails, views, dialogs and tokens in a browser, while commands change a `millrace dev` node.
@OnlyMillrace
class ConsoleViewsTest {

  @TestFactory
  List<DynamicTest> everyViewShowsOnlyWhatIsKnown() {
    String port = String.valueOf(FreePorts.chooseOne());

    List<Browser.Check> checks = Browser.check("views.ts", Millrace.launcher().toString(), port);

    assertThat(checks).isNotEmpty();
    return checks.stream().map(Browser.Check::asTest).toList();
  }
}
