package io.millrace.simulation.mutant;

import io.millrace.simulation.RunLoader;
import io.millrace.simulation.RunResult;
import io.millrace.simulation.rewrite.DeterministicLoader;
import io.millrace.simulation.scene.LogScenes;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.util.List;

/// Where the bugs are planted: runs with one of them awake, or none. For one thread at a time.
final class Garden {

  /// Begins a scenario that is not drawn from seeds: a method of a class beside [LogScenes].
  static final String SCENE = "scene ";

  private final List<Mutant> mutants;
  private final DeterministicLoader loader;
  private final RunLoader runs;
  private final Field awake;

  Garden(List<Mutant> mutants) {
    this.mutants = List.copyOf(mutants);
    this.loader = new DeterministicLoader(Garden.class.getClassLoader(), new Planting(mutants));
    this.runs = new RunLoader(loader);
    try {
      this.awake = Class.forName(Planted.class.getName(), true, loader).getField("awake");
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /// A run of unchanged behaviour.
  RunResult sound(long seed, String scenario) {
    return run(0, seed, scenario);
  }

  RunResult run(Mutant mutant, long seed) {
    return run(mutant, seed, mutant.scenario());
  }

  RunResult run(Mutant mutant, long seed, String scenario) {
    return run(mutants.indexOf(mutant) + 1, seed, scenario);
  }

  private RunResult play(long seed, String scenario, String scene) {
    try {
      int dot = scene.indexOf('.');
      String type = LogScenes.class.getPackageName() + "." + scene.substring(0, dot);
      Class.forName(type, true, loader).getMethod(scene.substring(dot + 1)).invoke(null);
      return RunResult.of(seed, scenario, "", List.of());
    } catch (InvocationTargetException e) {
      // A fault in a step of the virtual world hides what it was.
      Throwable cause = e;
      for (Throwable next = e; next != null; next = next.getCause()) {
        cause = next;
      }
      return RunResult.of(seed, scenario, "Scene: " + cause, List.of());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("no such scene: " + scene, e);
    }
  }

  private RunResult run(int number, long seed, String scenario) {
    try {
      awake.setInt(null, number);
      return scenario.startsWith(SCENE)
          ? play(seed, scenario, scenario.substring(SCENE.length()))
          : runs.run(seed, scenario);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
