package io.millrace.runtime.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.Application;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BudgetTest {
  private static final Application LEAKING = application("leaking");
  private static final Application CHECKOUT = application("checkout");

  private final Budget budget = new Budget("things", "things", 16_000);

  private static Application application(String clientId) {
    return new Application("User:shop", clientId, "");
  }

  private static int fill(Budget budget, Supplier<Application> owners) {
    int admitted = 0;
    while (budget.tryOpen(owners.get(), 1) != null) {
      admitted++;
    }
    return admitted;
  }

  @Test
  void theLargestCreatorIsRefusedFirstAndReported() {
    assertThat(fill(budget, () -> LEAKING)).isEqualTo(15_000);
    assertThat(budget.tryOpen(CHECKOUT, 900)).isNotNull();
    assertThat(budget.usage().refusals()).isOne();
    assertThat(budget.usage().largest())
        .containsExactly(
            new BudgetUsage.Owner(LEAKING.toString(), 15_000),
            new BudgetUsage.Owner(CHECKOUT.toString(), 900));
  }

  @Test
  void existingStateOfARefusedOwnerGrowsButLeavesSpaceForOthers() {
    Charge existing = budget.tryOpen(LEAKING, 1);
    fill(budget, () -> LEAKING);
    assertThat(existing.tryAdd(700)).isTrue();
    assertThat(existing.tryAdd(100)).isFalse();
    assertThat(budget.tryOpen(CHECKOUT, 200)).isNotNull();
  }

  @Test
  void loadedStateBeyondTheLimitBlocksNoOtherOwnerAndReturnsToItsSize() {
    Charge loaded = budget.open(LEAKING);
    loaded.set(17_000);
    assertThat(budget.tryOpen(CHECKOUT, 250)).isNotNull();
    loaded.add(-100);
    assertThat(loaded.tryAdd(100)).isTrue();
    assertThat(loaded.tryAdd(1)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 20, 1_000})
  void smallOwnersContinueBesideAnyNumberOfLargeOnesAfterTheLimitHasShrunk(int jobs) {
    var budgets = new Budgets(512 << 20);
    Budget transactions = budgets.heap("transactions");
    Budget sessions = budgets.heap("sessions", Budget.FREE_MULTIPLE, 64 << 20, 100 << 20);
    long limit = transactions.limit();
    Charge running = transactions.tryOpen(CHECKOUT, 350);

    for (int job = 0; job < jobs; job++) {
      leak(transactions, application("job-" + job));
      if (job == Math.min(jobs - 1, 1)) {
        leak(sessions, LEAKING);
      }
    }

    assertThat(transactions.used()).isBetween(transactions.limit(), limit * 5 / 4);
    assertThat(running.tryAdd(2_000)).isTrue();
    for (int other = 0; other < 20; other++) {
      assertThat(transactions.tryOpen(application("small-" + other), 3_000)).isNotNull();
    }
  }

  /// Takes all that the budget admits.
  private static void leak(Budget budget, Application owner) {
    long bytes = 1 << 20;
    while (bytes >= 256) {
      bytes /= budget.tryOpen(owner, bytes) == null ? 2 : 1;
    }
  }

  @Test
  void smallerOwnersDoNotReduceAnOwnersGuarantee() {
    budget.open(LEAKING).set(20_000);
    for (int other = 0; other < 100; other++) {
      assertThat(budget.tryOpen(application("tiny-" + other), 2)).isNotNull();
    }
    assertThat(budget.tryOpen(CHECKOUT, 250)).isNotNull();
    assertThat(budget.tryOpen(CHECKOUT, 1)).isNull();
  }

  @Test
  void stateOfALargeOwnerReturnsToItsSizeAfterTheLimitHasShrunk() {
    var budgets = new Budgets(0);
    budgets.limitHeap(16_000);
    Budget transactions = budgets.heap("transactions");
    Charge transaction = transactions.tryOpen(LEAKING, 100);
    transaction.set(10);
    fill(transactions, () -> LEAKING);

    budgets.heap("sessions").open(CHECKOUT).set(4_000);

    assertThat(transaction.tryAdd(90)).isTrue();
    assertThat(transaction.tryAdd(1)).isFalse();
  }

  @Test
  void randomClientIdsBecomeOneOwner() {
    var random = new Random(1);
    fill(budget, () -> application("job-" + Long.toString(random.nextLong(), 36)));
    assertThat(budget.owners()).isLessThan(2_100);
    assertThat(budget.usage().largest().getFirst().name()).contains("'job-*'");
    assertThat(budget.tryOpen(CHECKOUT, 500)).isNotNull();
  }

  @Test
  void aClosedChargeHoldsNothing() {
    Charge charge = budget.tryOpen(CHECKOUT, 5);
    charge.close();
    charge.close();
    charge.set(7);
    assertThat(budget.used()).isZero();
    assertThat(budget.owners()).isZero();
  }

  @Test
  void heapBudgetsShareOneLimitWithTheirFailoverReserves() {
    var budgets = new Budgets(0);
    budgets.limitHeap(4_800);
    Budget groups = budgets.heap("groups");
    Budget sessions = budgets.heap("sessions");
    groups.reserveFor(3);
    assertThat(fill(groups, () -> LEAKING)).isEqualTo(1_500);
    assertThat(sessions.limit()).isEqualTo(300);
    groups.open(LEAKING).set(10_000);
    assertThat(sessions.limit()).isEqualTo(150);
  }
}
