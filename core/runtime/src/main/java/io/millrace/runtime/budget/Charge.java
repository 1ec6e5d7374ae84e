package io.millrace.runtime.budget;

/// The part of a [Budget] that one object holds, such as a group or a session. Thread-safe.
public final class Charge {
  private final Budget budget;
  private final Budget.Account account;

  // Changed under the budget's lock.
  private volatile long amount;
  private long peak;
  private boolean closed;

  Charge(Budget budget, Budget.Account account) {
    this.budget = budget;
    this.account = account;
  }

  public String owner() {
    return account.owner;
  }

  public long amount() {
    return amount;
  }

  /// Opens an empty charge of the same owner.
  public Charge openIn(Budget other) {
    return other.open(account.owner);
  }

  /// The sum of the owner's charges.
  public long ownerAmount() {
    return account.used;
  }

  /// Whether the owner may create another object of this size.
  public boolean admitsNew(long size) {
    return budget.admitsNew(account, size);
  }

  /// Whether this object may grow by so much. An empty charge counts as a new object.
  public boolean admits(long growth) {
    if (growth <= 0) {
      return true;
    }
    synchronized (budget) {
      return amount == 0
          ? admitsNew(growth)
          : budget.admitsGrowth(account, amount, growth)
              || (amount + growth <= peak && budget.admitsReturn(growth));
    }
  }

  /// Adds the amount if the budget [#admits] it, and otherwise counts a refusal.
  public boolean tryAdd(long growth) {
    synchronized (budget) {
      if (!admits(growth)) {
        budget.recordRefusal();
        return false;
      }
      add(growth);
      return true;
    }
  }

  /// Ignores the limit. Has no effect after [#close].
  public void add(long change) {
    synchronized (budget) {
      if (!closed) {
        if (amount + change < 0) {
          throw new IllegalStateException("more is released than was charged");
        }
        amount = amount + change;
        peak = Math.max(peak, amount);
        budget.add(account, change);
      }
    }
  }

  /// Like [#add]. Takes no lock if the amount is unchanged.
  public void set(long newAmount) {
    if (newAmount != amount) {
      synchronized (budget) {
        add(newAmount - amount);
      }
    }
  }

  /// Releases the amount. Idempotent.
  public void close() {
    synchronized (budget) {
      if (!closed) {
        add(-amount);
        closed = true;
        budget.release(account);
      }
    }
  }
}
