package io.millrace.network.request.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.AbstractLogger;
import org.slf4j.helpers.MessageFormatter;

class ClientWarningsTest {

  private static final long SECOND = 1_000_000_000L;

  private final Lines lines = new Lines();
  private final ClientWarnings warnings = new ClientWarnings();

  private void warn(int times, long nowNanos) {
    for (int i = 0; i < times; i++) {
      warnings.warn(lines, nowNanos, "bad request {}", i);
    }
  }

  @Test
  void aFloodIsCutToSoManyLinesASecondAndCounted() {
    warn(1000, -5 * SECOND);
    assertThat(lines.written).hasSize(ClientWarnings.MOST).startsWith("bad request 0");
    lines.written.clear();

    warn(1, -4 * SECOND);
    assertThat(lines.written)
        .containsExactly(
            1000 - ClientWarnings.MOST + " more warnings about clients were suppressed",
            "bad request 0");
  }

  @Test
  void aFewAreAllWritten() {
    for (int second = 0; second < 5; second++) {
      warn(ClientWarnings.MOST, second * SECOND);
    }
    assertThat(lines.written).hasSize(5 * ClientWarnings.MOST).allMatch(it -> it.startsWith("bad"));
  }

  private static final class Lines extends AbstractLogger {
    private static final long serialVersionUID = 1L;
    private final transient List<String> written = new ArrayList<>();

    @Override
    protected void handleNormalizedLoggingCall(
        Level level,
        @Nullable Marker marker,
        String pattern,
        Object @Nullable [] arguments,
        @Nullable Throwable thrown) {
      written.add(MessageFormatter.basicArrayFormat(pattern, arguments));
    }

    @Override
    protected @Nullable String getFullyQualifiedCallerName() {
      return null;
    }

    @Override
    public boolean isTraceEnabled() {
      return false;
    }

    @Override
    public boolean isTraceEnabled(@Nullable Marker marker) {
      return false;
    }

    @Override
    public boolean isDebugEnabled() {
      return false;
    }

    @Override
    public boolean isDebugEnabled(@Nullable Marker marker) {
      return false;
    }

    @Override
    public boolean isInfoEnabled() {
      return false;
    }

    @Override
    public boolean isInfoEnabled(@Nullable Marker marker) {
      return false;
    }

    @Override
    public boolean isWarnEnabled() {
      return true;
    }

    @Override
    public boolean isWarnEnabled(@Nullable Marker marker) {
      return true;
    }

    @Override
    public boolean isErrorEnabled() {
      return true;
    }

    @Override
    public boolean isErrorEnabled(@Nullable Marker marker) {
      return true;
    }
  }
}
