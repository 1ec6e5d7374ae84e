package io.millrace.simulation;

import io.millrace.simulation.generator.Programs;
import io.millrace.simulation.rewrite.DeterministicLoader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// A class loader of their own for runs: one after the other on the calling thread.
///
/// Statics of borrowed classes live as long as the loader; a test holds that a seed's trace does
/// not depend on the seeds that ran in it before, so that classes need not be loaded and compiled
/// again for each.
///
/// One thing the loader cannot reach: identity hashes, which enums have for their hash codes, and
/// by which hash tables are walked. They are drawn by each thread from a stream that goes on from
/// run to run, so a JVM for runs has to be started with [#JVM_FLAGS], which make all the same: then
/// tables are walked in the order of insertion. Without it some traces differ. The price is that a
/// big table with such keys is slow, so the simulator keeps none.
public final class RunLoader {

  /// What the JVM has to be started with. The build's tests have them from their `pom.xml`. A
  /// constant, so that the command can use it without loading this class.
  public static final String JVM_FLAGS = "-XX:+UnlockExperimentalVMOptions -XX:hashCode=2";

  /// Of a failure's stack, so many lines are told: the first ones that are ours.
  private static final int OUR_FRAMES = 12;

  private final ClassLoader loader;

  public RunLoader() {
    this(new DeterministicLoader(RunLoader.class.getClassLoader()));
  }

  /// For tests that change the classes of the runs.
  public RunLoader(DeterministicLoader loader) {
    this.loader = loader;
  }

  /// Runs a seed to its end.
  ///
  /// @param scenario as [Programs#of] takes it
  /// @throws IllegalStateException when the run could not even begin
  public RunResult run(long seed, String scenario) {
    return unpack(
        seed,
        scenario,
        (Object[])
            call(
                RunLoader.class,
                "inside",
                new Class<?>[] {long.class, String.class},
                seed,
                scenario));
  }

  /// Deals a blow to each of three nodes in turn ([HandoverRun]).
  ///
  /// @return in words what happened; first the longest gap, stop and wait for the metadata in
  ///   virtual microseconds
  public List<String> handOver(long seed, boolean cleanly) {
    Object story =
        call(
            HandoverRun.class, "inside", new Class<?>[] {long.class, boolean.class}, seed, cleanly);
    return List.of((String[]) story);
  }

  /// Freezes each of three nodes in turn, then all of them ([FreezeRun]).
  ///
  /// @return in words what happened; the first is the longest time without a leader in virtual
  ///   microseconds
  public List<String> freeze(long seed) {
    return List.of((String[]) call(FreezeRun.class, "inside", new Class<?>[] {long.class}, seed));
  }

  /// Lets a client of ill will talk to a cluster that others use ([HostileRun]).
  ///
  /// @return the longest gap of any producer in virtual microseconds
  public long hostile(long seed) {
    return (long) call(HostileRun.class, "inside", new Class<?>[] {long.class}, seed);
  }

  /// Lets a client with a quota take all that it can get ([QuotaRun]).
  ///
  /// @return the longest gap of any other producer in virtual microseconds, then which part of its
  ///   quotas for writing and for reading the client got
  public double[] greedy(long seed) {
    return (double[]) call(QuotaRun.class, "inside", new Class<?>[] {long.class}, seed);
  }

  /// Has a producer outrun the disk of one replica.
  ///
  /// @return as [NarrowDiskRun#inside]
  public double[] narrowDisk(long seed, String replica) {
    Class<?>[] types = {long.class, String.class};
    return (double[]) call(NarrowDiskRun.class, "inside", types, seed, replica);
  }

  /// Replicates over long links.
  ///
  /// @return as [LongLinkRun#inside]
  public double[] longLink(long seed, Map<String, String> properties) {
    Class<?>[] types = {long.class, Map.class};
    return (double[]) call(LongLinkRun.class, "inside", types, seed, properties);
  }

  /// Adds an empty broker to a cluster that balances itself ([BalanceRun]).
  ///
  /// @return the longest gap of any producer in virtual microseconds, then what each broker holds
  public List<String> balance(long seed) {
    return List.of((String[]) call(BalanceRun.class, "inside", new Class<?>[] {long.class}, seed));
  }

  /// Calls every management operation while nodes fail ([ManagementRun]).
  ///
  /// @return each operation's path and response
  public List<String> management(long seed) {
    return List.of(
        (String[]) call(ManagementRun.class, "inside", new Class<?>[] {long.class}, seed));
  }

  /// Lets a cluster live for eight days ([DaysRun]).
  ///
  /// @param dayMs how long a day is: shorter ones have all times to live shortened alike
  /// @return what each day left behind
  public List<String> days(long seed, long dayMs) {
    return List.of(
        (String[])
            call(DaysRun.class, "inside", new Class<?>[] {long.class, long.class}, seed, dayMs));
  }

  Object call(Class<?> type, String method, Class<?>[] types, Object... arguments) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      return Class.forName(type.getName(), true, loader)
          .getMethod(method, types)
          .invoke(null, arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot run: " + Arrays.toString(arguments), e);
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  /// Called in the runs' own loader; gives back what [#unpack] takes.
  public static Object[] inside(long seed, String scenario) {
    RunReport report = ProgramRun.run(Programs.of(seed, scenario));
    List<String> story = new ArrayList<>(report.timeline());
    report.knownFailures().forEach(known -> story.add("known failure " + known));
    Throwable thrown = report.failure();
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      story.add("by " + cause);
      Arrays.stream(cause.getStackTrace())
          .filter(frame -> frame.getClassName().startsWith("io.millrace."))
          .limit(OUR_FRAMES)
          .forEach(frame -> story.add("    at " + frame));
    }
    return new Object[] {
      report.reason(),
      report.summary(),
      report.trace(),
      report.events(),
      report.virtualNanos(),
      report.requests(),
      report.faults(),
      report.scheduledFaults(),
      report.figures(),
      report.coverageMarks(),
      story,
      report.effects(),
      report.knownFailures()
    };
  }

  @SuppressWarnings("unchecked")
  private static RunResult unpack(long seed, String scenario, Object[] parts) {
    return new RunResult(
        seed,
        scenario,
        (String) parts[0],
        (String) parts[1],
        (Long) parts[2],
        (Long) parts[3],
        (Long) parts[4],
        (Long) parts[5],
        (Map<String, Integer>) parts[6],
        (Integer) parts[7],
        (Map<String, Long>) parts[8],
        (List<String>) parts[9],
        (List<String>) parts[10],
        (List<String>) parts[11],
        (List<String>) parts[12]);
  }
}
