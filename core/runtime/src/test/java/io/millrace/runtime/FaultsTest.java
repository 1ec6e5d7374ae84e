package io.millrace.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/// What ends a node, and what does not.
class FaultsTest {

  @Test
  void errorsOfLibrariesAndOfTheMachineCostOnlyTheWork() {
    List<Throwable> thrown =
        List.of(
            new OutOfMemoryError("Java heap space"),
            new StackOverflowError(),
            new UnsatisfiedLinkError("no codec"),
            new AssertionError("a library's own"),
            new IllegalStateException());
    assertThat(thrown).noneMatch(Faults::endsNode);
    thrown.forEach(Faults::contain);
  }

  @Test
  void aBrokenInvariantEndsTheNodeWhateverIsWrappedAroundIt() {
    Throwable broken = Invariant.broken("half an append", new OutOfMemoryError());
    Throwable wrapped = new CompletionException(new IllegalStateException(broken));
    assertThat(Faults.endsNode(wrapped)).isTrue();
    assertThatThrownBy(() -> Faults.contain(wrapped)).isSameAs(broken);
  }

  @Test
  void causesThatGoInACircleAreNoHindrance() {
    Exception first = new IllegalStateException("first");
    first.initCause(new IllegalStateException("second", first));
    assertThat(Faults.endsNode(first)).isFalse();
  }
}
