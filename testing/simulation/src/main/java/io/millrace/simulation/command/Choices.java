package io.millrace.simulation.command;

import io.millrace.simulation.scenario.Durability;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Words;
import io.millrace.simulation.scenario.Workload;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.event.Level;
import picocli.CommandLine.ITypeConverter;

/// The words that options of `millrace sim` take, as its help lists them.
final class Choices {

  private Choices() {}

  static final class Durabilities implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Words.all(Durability.class).iterator();
    }
  }

  static final class Faults implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return with(Words.all(FaultKind.class), "usual", "all", "none");
    }
  }

  static final class Workloads implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return with(Words.all(Workload.class), "all", "none");
    }
  }

  private static Iterator<String> with(List<String> kinds, String... sets) {
    return Stream.concat(kinds.stream(), Stream.of(sets)).iterator();
  }

  static final class LogLevel implements ITypeConverter<Level> {
    @Override
    public Level convert(String word) {
      return Words.one(Level.class, word);
    }
  }
}
