package io.millrace.cli.node;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;

class AotTrainFailoverTest {

  @Test
  void theClassesThatItNamesExist() {
    assertThatNoException().isThrownBy(AotTrainFailover::loadClasses);
  }
}
