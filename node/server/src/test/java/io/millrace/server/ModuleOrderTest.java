package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Checks the dependencies that the poms declare. The compiler rejects all others.
class ModuleOrderTest {
  private static final Path ROOT = Path.of("../..");
  private static final List<String> FOLDERS =
      List.of("core", "features", "node", "commands", "libraries", "testing");

  /// Such as `core/log`, in the order of the root pom.
  private final List<String> modules = matches("<module>(.*?)</module>", "pom.xml");

  ModuleOrderTest() throws IOException {}

  @Test
  void theModulesAreListedInTheOrderOfTheSixFolders() {
    assertThat(modules)
        .map(module -> module.split("/")[0])
        .hasSameElementsAs(FOLDERS)
        .isSortedAccordingTo(Comparator.comparing(FOLDERS::indexOf));
  }

  @Test
  void theReadmeShowsEveryModuleInItsFolder() throws IOException {
    String readme = Files.readString(ROOT.resolve("README.md"));
    for (String module : modules) {
      assertThat(readme).containsPattern("(?m)^" + module.replace("/", "/.* ") + "\\b");
    }
  }

  @Test
  void aModuleUsesOnlyEarlierModules() throws IOException {
    List<String> violations = new ArrayList<>();
    for (String module : modules) {
      for (String dependency : matches("<dependency>(.*?)</dependency>", module + "/pom.xml")) {
        for (String later : modules.subList(modules.indexOf(module), modules.size())) {
          if (dependency.contains(">millrace-" + later.split("/")[1] + "<")
              && !isForTestsOrPackaging(module, dependency, later)) {
            violations.add(module + " uses " + later);
          }
        }
      }
    }
    assertThat(violations).isEmpty();
  }

  /// Connector configurations store the class names of `cli.cdc.plugin`.
  @Test
  void aPackageNamesItsModule() throws IOException {
    List<String> foreign = new ArrayList<>();
    for (String module : modules) {
      Path packages = ROOT.resolve(module).resolve("src/main/java/io/millrace");
      if (Files.isDirectory(packages)) {
        try (var files = Files.walk(packages)) {
          files
              .filter(Files::isRegularFile)
              .map(file -> packages.relativize(file.getParent()))
              .filter(folder -> !folder.startsWith(module.split("/")[1]))
              .forEach(folder -> foreign.add(module + ": " + folder));
        }
      }
    }
    assertThat(foreign).containsOnly("commands/connect: cli/cdc/plugin");
  }

  /// `cli` builds the packages: tools go to `lib/tools`, and libraries to `lib`.
  private static boolean isForTestsOrPackaging(String module, String dependency, String target) {
    String packagingScope = target.startsWith("testing/") ? "provided" : "runtime";
    return dependency.contains("<scope>test<")
        || (module.equals("commands/cli") && dependency.contains("<scope>" + packagingScope + "<"));
  }

  private static List<String> matches(String regex, String file) throws IOException {
    return Pattern.compile(regex, Pattern.DOTALL)
        .matcher(Files.readString(ROOT.resolve(file)))
        .results()
        .map(match -> match.group(1))
        .toList();
  }
}
