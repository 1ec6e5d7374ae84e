package io.millrace.cli;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Packages do not know each other in circles, so that each can be read after those below it. Lives
/// here because this module sees all others.
///
/// A class that two packages need belongs into a third below both, or one of them declares an
/// interface that the other implements.
class PackageCirclesTest {

  private static final String CONNECTION = "io.millrace.network.request.connection";
  private static final String TESTS =
      PackageCirclesTest.class.getProtectionDomain().getCodeSource().getLocation().getPath();

  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(location -> !location.contains(TESTS))
          .importPackages("io.millrace");

  @Test
  void packagesKnowEachOtherInOneDirectionOnly() {
    slices().matching("io.millrace.(**)").should().beFreeOfCycles().check(CLASSES);
  }

  /// The only cycle is the one between a connection and its loop's set of connections.
  @Test
  void thePartsOfAConnectionDependOnEachOtherInOneDirectionOnly() {
    slices()
        .assignedFrom(topLevelClassesOf(CONNECTION))
        .should()
        .beFreeOfCycles()
        .ignoreDependency(CONNECTION + ".WireConnection", CONNECTION + ".LoopConnections")
        .check(CLASSES);
  }

  @Test
  void memoryQuotasAndSchedulingOnlyReturnDecisions() {
    String deciders = "ConnectionMemory|Throttle|ConnectionTurns";
    String actors = "ClientConnection|RequestChannel|WireConnection|ReadPauses|ResponseQueue";
    noClasses()
        .that()
        .haveNameMatching(CONNECTION + "\\.(" + deciders + ")")
        .should()
        .dependOnClassesThat()
        .haveNameMatching(".*\\.(" + deciders + "|" + actors + ")")
        .check(CLASSES);
  }

  private static SliceAssignment topLevelClassesOf(String packageName) {
    return new SliceAssignment() {
      @Override
      public SliceIdentifier getIdentifierOf(JavaClass type) {
        return type.getPackageName().equals(packageName)
            ? SliceIdentifier.of(type.getName().replaceFirst("\\$.*", ""))
            : SliceIdentifier.ignore();
      }

      @Override
      public String getDescription() {
        return "the classes of " + packageName;
      }
    };
  }

  /// The launcher builds the commands without it.
  @Test
  void noCommandLinksTestEquipment() {
    noClasses()
        .that()
        .resideInAPackage("io.millrace.cli..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("..simulation..", "..benchmark..", "..fuzz..", "..virtual..")
        .check(CLASSES);
  }

  @Test
  void onlyTheNodeCommandsUseTheConsole() {
    noClasses()
        .that()
        .resideOutsideOfPackages("io.millrace.console..", "io.millrace.cli.node")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.millrace.console..")
        .because("shared management code belongs in the admin module")
        .check(CLASSES);
  }

  /// Connector configurations store the name of `cli.cdc.plugin`, which is in the module `connect`.
  @Test
  void theLogicOfCommandsDoesNotDependOnTheCommandLine() {
    noClasses()
        .that()
        .resideInAnyPackage("io.millrace.toolkit..", "io.millrace.connect..", "io.millrace.demo..")
        .should()
        .dependOnClassesThat(
            resideInAnyPackage("picocli..", "io.millrace.cli..")
                .and(resideOutsideOfPackage("io.millrace.cli.cdc.plugin")))
        .check(CLASSES);
  }

  @Test
  void clustersWorkersAndDemosStartTheirProcessesWithTheLauncher() {
    noClasses()
        .that()
        .resideInAnyPackage("..cluster..", "..connect..", "..cdc..", "..demo..")
        .and()
        .doNotHaveSimpleName("Jdk") // Reads the output of a short probe.
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(ProcessBuilder.class)
        .check(CLASSES);
  }

  @Test
  void theSimulatorsModelIsFedOnlyByPublicResponses() {
    String[] inputs = simulation("model", "operator", "client.application", "client.reader");
    var allowed =
        resideInAnyPackage(inputs)
            .or(resideInAnyPackage(simulation("client..", "audit..", "program", "scenario")))
            .or(nameMatching(".*\\.PartitionRequests"))
            .or(resideInAnyPackage("io.millrace.admin..", "io.millrace.runtime"))
            .or(resideOutsideOfPackages("io.millrace..", "org.apache.kafka.image.."));
    classes()
        .that()
        .resideInAnyPackage(inputs)
        .should()
        .onlyDependOnClassesThat(allowed)
        .check(CLASSES);
    // Only clients and the classes of a run use it. No fault or observer of nodes can reach the
    // model.
    noClasses()
        .that()
        .resideOutsideOfPackages(inputs)
        .and()
        .haveNameNotMatching(
            ".*\\.(Account|ProgramRun|ClusterRun|SeedRunner|FailureStory|Record(History|Pattern)|CopyTracker.*|SharedWork|Workloads|AdminClient|Administrator|QueueWork(er)?|OrderWatch|KeysStayInOrder.*)")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(simulation("model"))
        .check(CLASSES);
  }

  private static String[] simulation(String... packages) {
    return Stream.of(packages).map(it -> "io.millrace.simulation." + it).toArray(String[]::new);
  }
}
