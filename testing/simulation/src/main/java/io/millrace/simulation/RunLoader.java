package io.millrace.simulation;

import io.millrace.simulation.rewrite.DeterministicLoader;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// A class loader of their own for runs: one after the other on the calling thread.
///
/// Statics of borrowed classes live as long as the loader; a test holds that a seed's trace does
/// not depend on the seeds that ran in it before, so that classes need not be loaded and compiled
/// again for each.
///
/// One thing the loader cannot reach: identity hashes, which enums have for their hash codes, and
/// by which hash tables are walked. They are drawn by each thread from a stream that goes on from
/// run to run, so a JVM for runs has to be started with `ToolProcess.CONSTANT_HASHES`. Then tables
/// are walked in the order of insertion. Without it some traces differ. The price is that a big
/// table with such keys is slow, so the simulator keeps none.
public final class RunLoader implements SeedRunner {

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
  /// @param scenario as `Programs.of` takes it
  /// @throws IllegalStateException when the run could not even begin
  @Override
  public RunResult run(long seed, String scenario) {
    return runWithDetails(seed, scenario, null, null);
  }

  @Override
  public RunResult runWithDetails(
      long seed, String scenario, @Nullable String record, @Nullable Level logs) {
    Class<?>[] types = {long.class, String.class, String.class, Level.class};
    return copy(call(ProgramRun.class, "run", types, seed, scenario, record, logs));
  }

  /// Calls a static method, or a method of a new instance, of this loader's copy of a class.
  Object call(Class<?> type, String method, Class<?>[] types, @Nullable Object... arguments) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      Class<?> copy = Class.forName(type.getName(), true, loader);
      Method target = copy.getDeclaredMethod(method, types);
      target.setAccessible(true);
      if (Modifier.isStatic(target.getModifiers())) {
        return target.invoke(null, arguments);
      }
      var constructor = copy.getDeclaredConstructor();
      constructor.setAccessible(true);
      return target.invoke(constructor.newInstance(), arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot run: " + Arrays.toString(arguments), e);
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  /// The result of a run is an instance of the other loader's class.
  private static RunResult copy(Object result) {
    try {
      RecordComponent[] components = result.getClass().getRecordComponents();
      Class<?>[] types = new Class<?>[components.length];
      Object[] values = new Object[components.length];
      for (int i = 0; i < components.length; i++) {
        types[i] = components[i].getType();
        values[i] = components[i].getAccessor().invoke(result);
      }
      return RunResult.class.getConstructor(types).newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot copy the result", e);
    }
  }
}
