package io.millrace.runtime.budget;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Bounds one kind of state that clients create, and refuses its largest creator first.
/// Thread-safe.
///
/// An owner may create state while it holds at most a multiple of what remains free (the *dynamic
/// threshold* of Choudhury and Hahne). So a single owner can use most of the budget, and always
/// leaves space for smaller ones. A budget only refuses: it never drops state, and counts loaded or
/// replicated state even beyond its limit.
///
/// Several large owners, loaded state or a shrinking limit can leave nothing free. So an owner may
/// always hold a guaranteed amount, divided by the number of owners that are about as large or
/// larger. That does not depend on how much those hold. The n-th largest owner gets 1/n of the
/// amount, so the total beyond the limit grows only with the logarithm of the owners.
public final class Budget {
  public static final String BYTES = "bytes";

  /// One owner can take 15/16 of the budget.
  public static final int FREE_MULTIPLE = 15;

  /// Existing state may grow until this much less is free, so it continues when its owner is
  /// refused new state.
  private static final int GROWTH_FACTOR = 4;

  /// Each time this many more accounts exist, new applications are grouped more coarsely. That
  /// bounds the accounts, and makes one owner of an application with random client ids.
  private static final int ACCOUNTS_PER_LEVEL = 1_024;

  private static final int[] CLIENT_ID_PREFIXES = {Integer.MAX_VALUE, 12, 4, 0};
  private static final int REPORTED_OWNERS = 5;

  private final String name;
  private final String unit;
  private final int freeMultiple;
  private final LongSupplier capacity;
  private final LongSupplier guaranteed;
  private volatile double reserveFactor = 1;

  // Changed under this object's lock, as are accounts and charges.
  private final Map<String, Account> accounts = new LinkedHashMap<>();
  private volatile long used;
  private long refusals;

  /// The last usage that was within the limit.
  private long acceptedUsage;

  /// The number of accounts in each [#sizeClass] above 0.
  private final int[] accountsBySize = new int[Long.SIZE];

  /// An application, whose name its clients choose.
  public interface Creator {
    /// Equal for applications that differ only after so many characters of their client ids.
    String name(int clientIdLength);
  }

  static final class Account {
    final String owner;
    volatile long used;
    private int charges;

    private Account(String owner) {
      this.owner = owner;
    }
  }

  /// @param unit of all amounts, in the plural
  public Budget(String name, String unit, long limit) {
    this(name, unit, FREE_MULTIPLE, () -> limit, () -> limit / Budgets.GUARANTEED_PART);
  }

  /// The suppliers must not block.
  ///
  /// @param guaranteed what small owners divide when nothing is free
  public Budget(
      String name, String unit, int freeMultiple, LongSupplier capacity, LongSupplier guaranteed) {
    this.name = name;
    this.unit = unit;
    this.freeMultiple = freeMultiple;
    this.capacity = capacity;
    this.guaranteed = guaranteed;
  }

  public String name() {
    return name;
  }

  boolean isHeap() {
    return unit.equals(BYTES);
  }

  public long used() {
    return used;
  }

  public long limit() {
    return (long) (capacity.getAsLong() / reserveFactor);
  }

  /// The most that a single owner can create.
  public long ownerLimit() {
    long limit = limit();
    return limit - limit / (freeMultiple + 1);
  }

  /// Counts the state with this factor: above 1 to keep space for state that is still to be loaded,
  /// and below 1 while the node holds a failed broker's state.
  public void reserveFor(double factor) {
    reserveFactor = factor;
  }

  long reserved() {
    return (long) (used * reserveFactor);
  }

  synchronized int owners() {
    return accounts.size();
  }

  synchronized long usedBy(String owner) {
    return accounts.get(owner) instanceof Account account ? account.used : 0;
  }

  /// Opens an empty charge.
  public synchronized Charge open(Creator owner) {

    for (int level = 0; level < CLIENT_ID_PREFIXES.length; level++) {
      String account = owner.name(CLIENT_ID_PREFIXES[level]);
      if (accounts.containsKey(account) || accounts.size() < (level + 1) * ACCOUNTS_PER_LEVEL) {
        return open(account);
      }
    }
    return open("other applications");
  }

  /// For owners whose number is bounded otherwise, such as topics.
  public synchronized Charge open(String owner) {
    Account account = accounts.computeIfAbsent(owner, Account::new);
    account.charges++;
    return new Charge(this, account);
  }

  /// Charges new state to its creator; null if that is refused.
  public synchronized @Nullable Charge tryOpen(Creator owner, long amount) {
    Charge charge = open(owner);
    if (charge.tryAdd(amount)) {
      return charge;
    }
    charge.close();
    return null;
  }

  public synchronized void recordRefusal() {
    refusals++;
  }

  public synchronized BudgetUsage usage() {
    List<BudgetUsage.Owner> owners =
        accounts.values().stream()
            .filter(account -> account.used > 0)
            .sorted(Comparator.comparingLong(account -> -account.used))
            .limit(REPORTED_OWNERS)
            .map(account -> new BudgetUsage.Owner(account.owner, account.used))
            .toList();
    return new BudgetUsage(name, unit, used, limit(), refusals, owners);
  }

  synchronized boolean admitsNew(Account account, long amount) {
    long wanted = account.used + amount;
    return wanted <= freeMultiple * (limit() - used - amount)
        || wanted <= guaranteed.getAsLong() / (1 + othersOfAtLeast(wanted, account));
  }

  /// Includes the smaller accounts of the same size class.
  private int othersOfAtLeast(long amount, Account own) {
    int least = Math.max(1, sizeClass(amount));
    int others = sizeClass(own.used) >= least ? -1 : 0;
    for (int size = least; size < accountsBySize.length; size++) {
      others += accountsBySize[size];
    }
    return others;
  }

  /// Each class covers amounts twice as large as the one before.
  private static int sizeClass(long amount) {
    return Long.SIZE - Long.numberOfLeadingZeros(amount);
  }

  synchronized boolean admitsGrowth(Account account, long size, long amount) {
    long threshold = freeMultiple * (limit() - used - amount);
    return (size + amount <= threshold && account.used + amount <= GROWTH_FACTOR * threshold)
        || admitsNew(account, amount);
  }

  /// State that returns to an earlier size may use the failover reserve, and an eighth more. It
  /// keeps that space when the limit shrinks below the usage.
  synchronized boolean admitsReturn(long amount) {
    long space = Math.max(Math.max(capacity.getAsLong(), limit()), acceptedUsage);
    return used + amount <= space * 9 / 8;
  }

  synchronized void add(Account account, long amount) {
    accountsBySize[sizeClass(account.used)]--;
    account.used = account.used + amount;
    accountsBySize[sizeClass(account.used)]++;
    used = used + amount;
    if (used <= limit()) {
      acceptedUsage = used;
    }
  }

  synchronized void release(Account account) {
    if (--account.charges == 0) {
      accounts.remove(account.owner);
    }
  }
}
