package io.millrace.server;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.millrace.config.builtin.Features;
import io.millrace.log.PartitionLog;
import io.millrace.log.hosted.LogOwner;
import io.millrace.metadata.table.Put;
import io.millrace.spi.Feature;
import org.junit.jupiter.api.Test;

/// The core reaches the world through `runtime` only, and a node reaches its features through their
/// list. Each ban names what to use instead. [ModuleOrderTest] checks the order of the modules.
class ArchitectureTest {

  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .withImportOption(location -> !location.contains("-tests.jar"))
          .importPackages("io.millrace");

  /// Shells: they run the core in a process and may touch the world.
  private static final DescribedPredicate<JavaClass> CORE =
      describe(
          "are core",
          type ->
              isIn(
                      type,
                      "log",
                      "directories",
                      "peer",
                      "metadata",
                      "security",
                      "network",
                      "replication",
                      "coordination",
                      "spi",
                      "sharing",
                      "trash",
                      "tiering",
                      "linking",
                      "config",
                      "management",
                      "server")
                  && !isIn(type, "tiering.store.real", "network.http", "server.http")
                  && !type.getName().startsWith("io.millrace.server.Node$")
                  && !type.getName().equals("io.millrace.server.Node"));

  private static boolean isIn(JavaClass type, String... rooms) {
    for (String room : rooms) {
      String name = "io.millrace." + room;
      if (type.getPackageName().equals(name) || type.getPackageName().startsWith(name + ".")) {
        return true;
      }
    }
    return false;
  }

  private static String tree(String name) {
    return "io.millrace." + name + "..";
  }

  @Test
  void serverReachesAFeatureOnlyThroughTheFeatureList() {
    for (Feature feature : Features.ALL) {
      String adapter = feature.getClass().getPackageName();
      String module = tree(adapter.split("\\.")[2]);
      // Tiered storage keeps removed segments in the trash: see the next test.
      String hidden = module.equals(tree("trash")) ? adapter : module;
      noClasses()
          .that()
          .resideOutsideOfPackages(hidden, Features.class.getPackageName())
          .should()
          .dependOnClassesThat()
          .resideInAPackage(hidden)
          .check(CLASSES);
    }
  }

  @Test
  void onlyTieredStorageUsesTheTrash() {
    noClasses()
        .that()
        .resideOutsideOfPackages("..trash..", "..tiering..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.millrace.trash")
        .because("others use DirectoryTrash and RemovalListener")
        .check(CLASSES);
  }

  @Test
  void featuresGetNoMutableLogOfAReplica() {
    String[] features = {
      tree("spi"), tree("sharing"), tree("trash"), tree("tiering"), tree("linking")
    };
    noClasses()
        .that()
        .resideInAnyPackage(features)
        .should()
        .accessTargetWhere(
            describe(
                "a replica's PartitionLog is obtained",
                access ->
                    access.getTarget() instanceof CodeUnitAccessTarget target
                        && exposesLog(target)))
        .because("features use LogView, Tierable and Trashable")
        .check(CLASSES);
    // These open logs of their own, in the trash's folders or in stray ones.
    noClasses()
        .that()
        .resideInAnyPackage(features)
        .and()
        .haveNameNotMatching(".*[.]trash[.](Trash|Staging|TrashImport)")
        .should()
        .dependOnClassesThat()
        .areAssignableTo(PartitionLog.class)
        .check(CLASSES);
  }

  private static boolean exposesLog(CodeUnitAccessTarget target) {
    return (target.getRawReturnType().isEquivalentTo(PartitionLog.class)
            && !target.getName().equals("open"))
        || target.getRawParameterTypes().stream()
            .anyMatch(it -> it.isEquivalentTo(LogOwner.LogStep.class));
  }

  @Test
  void replicationUsesNoTypeOfAFeature() {
    noClasses()
        .that()
        .resideInAPackage(tree("replication"))
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(
                    tree("metadata.link"), tree("linking"), tree("tiering"), tree("trash"))
                .or(simpleName("MetadataRestores")))
        .because("a feature supplies a PartitionPolicy")
        .check(CLASSES);
  }

  @Test
  void onlyRegisteredTablesAreWritten() {
    noClasses()
        .that()
        .resideOutsideOfPackage(tree("metadata.table"))
        .should()
        .callCodeUnitWhere(calls(Put.class, "<init>"))
        .because("a table has an entry in TableRegistry, and its MetadataTable encodes the rows")
        .check(CLASSES);
  }

  @Test
  void adminUsesNeitherNettyNorPicocli() {
    noClasses()
        .that()
        .resideInAPackage(tree("admin"))
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.netty..", "picocli..")
        .check(CLASSES);
  }

  @Test
  void theCoreReadsNoClock() {
    ban(
        calls(System.class, "currentTimeMillis|nanoTime")
            .or(calls(java.time.Instant.class, "now"))
            .or(calls(java.time.LocalDateTime.class, "now")),
        "World.clock()");
  }

  @Test
  void theCoreStartsNoThread() {
    ban(
        calls(Thread.class, "<init>|start|sleep|ofVirtual|ofPlatform")
            .or(calls(java.util.concurrent.Executors.class, ".*"))
            .or(calls(java.util.Timer.class, "<init>")),
        "World.loops(), World.dedicatedLoop() or World.workers()");
  }

  @Test
  void theCoreThrowsNoDice() {
    ban(
        calls(Math.class, "random")
            .or(calls(java.util.UUID.class, "randomUUID"))
            .or(calls(java.util.concurrent.ThreadLocalRandom.class, "current"))
            .or(calls(java.security.SecureRandom.class, "<init>"))
            .or(calls(java.util.Random.class, "<init>"))
            .or(calls(org.apache.kafka.common.Uuid.class, "randomUuid")),
        "World.entropy()");
  }

  @Test
  void theCoreOpensNoFile() {
    ban(
        calls(java.nio.file.Files.class, ".*")
            .or(calls(java.io.FileInputStream.class, "<init>"))
            .or(calls(java.io.FileOutputStream.class, "<init>"))
            .or(calls(java.io.RandomAccessFile.class, "<init>"))
            .or(calls(java.nio.channels.FileChannel.class, "open"))
            .or(calls(java.io.File.class, "delete|mkdirs?|renameTo|list.*|exists|length")),
        "World.disk()");
  }

  @Test
  void theCoreOpensNoSocket() {
    ban(
        calls(java.net.Socket.class, "<init>")
            .or(calls(java.net.ServerSocket.class, "<init>"))
            .or(calls(java.nio.channels.SocketChannel.class, "open"))
            .or(calls(java.nio.channels.ServerSocketChannel.class, "open")),
        "World.network()");
  }

  @Test
  void theCoreDoesNotKnowNetty() {
    noClasses()
        .that(CORE)
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.netty..")
        .because("the core is written against runtime's Connection and EventLoop")
        .check(CLASSES);
  }

  @Test
  void theCoreDoesNotWaitForFutures() {
    ban(
        calls(java.util.concurrent.Future.class, "get")
            .or(calls(java.util.concurrent.CompletableFuture.class, "join|get"))
            .or(calls(java.util.concurrent.CountDownLatch.class, "await")),
        "a completion posted to a loop");
  }

  private static DescribedPredicate<JavaCall<?>> calls(Class<?> type, String names) {
    return describe(
        type.getSimpleName() + "." + names,
        call -> call.getTargetOwner().isAssignableTo(type) && call.getName().matches(names));
  }

  private static void ban(DescribedPredicate<JavaCall<?>> calls, String instead) {
    noClasses()
        .that(CORE)
        .should()
        .callCodeUnitWhere(calls)
        .because("the simulator could not replay it; use " + instead)
        .check(CLASSES);
  }
}
