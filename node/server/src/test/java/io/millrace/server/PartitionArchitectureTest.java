package io.millrace.server;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.millrace.replication.partition.Partition;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A partition's state is reached through its `Guard`.
class PartitionArchitectureTest {

  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackagesOf(Partition.class);

  /// The general step, and those that run for each batch and must not allocate a lambda.
  private static final String[] STEPS = {
    "Guard.step", "Appends.append", "Reads.read", "Following.onFetched", "FrameFeed.acknowledge"
  };

  @Test
  void onlyTheGuardAndTheHotPathsLock() throws IOException {
    List<String> locking = new ArrayList<>();
    for (JavaClass type : CLASSES) {
      try (InputStream in = type.getSource().orElseThrow().getUri().toURL().openStream()) {
        ClassFile.of().parse(in.readAllBytes()).methods().stream()
            .filter(PartitionArchitectureTest::locks)
            .forEach(it -> locking.add(type.getSimpleName() + "." + it.methodName().stringValue()));
      }
    }
    locking.removeAll(List.of(STEPS));

    assertThat(locking).containsOnly("Guard.inspect", "Guard.inspectLong", "Following.position");
  }

  private static boolean locks(MethodModel method) {
    return method.flags().has(AccessFlag.SYNCHRONIZED)
        || method.code().stream()
            .flatMap(code -> code.elementStream())
            .anyMatch(MonitorInstruction.class::isInstance);
  }

  @Test
  void everyStepChecksTheInvariantsAndRunsItsEffects() {
    assertThat(callersOf("Guard", "begin")).containsOnly(STEPS);
    assertThat(callersOf("Effects", "end")).containsOnly(STEPS);
    assertThat(callersOf("Effects", "run")).containsOnly(STEPS);
  }

  @Test
  void onlyEffectsCallThePartitionBack() {
    assertThat(callersOf("Partition", ".*").filter(caller -> !caller.startsWith("Partition.")))
        .containsOnly("Effects.runAsked");
  }

  @Test
  void theStateOfAReplicaIsPrivate() {
    fields()
        .that()
        .areDeclaredInClassesThat()
        .haveNameMatching(".*[.](Replica|Guard|RoleHistory|LogStart)")
        .should()
        .bePrivate()
        .check(CLASSES);
  }

  private static Stream<String> callersOf(String owner, String methods) {
    return CLASSES.stream()
        .flatMap(type -> type.getAccessesFromSelf().stream())
        .filter(it ->
            it.getTargetOwner().getSimpleName().equals(owner) && it.getName().matches(methods))
        .map(it -> it.getOriginOwner().getSimpleName() + "." + it.getOrigin().getName());
  }
}
