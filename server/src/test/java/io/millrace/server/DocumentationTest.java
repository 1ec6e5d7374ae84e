package io.millrace.server;

import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Links in the manual, and the decisions that comments cite, lead somewhere.
class DocumentationTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
  private static final Pattern CITED = Pattern.compile("(?i)\\bdecisions?[ /\\n]+0*([0-9]+)");

  @Test
  void everyLinkLeadsToAPageAndItsHeading() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : files(".md")) {
      for (MatchResult link : LINK.matcher(Files.readString(page)).results().toList()) {
        String[] target = link.group(1).split("#", 2);
        if (target[0].contains(":")) {
          continue; // another site
        }
        Path file = target[0].isEmpty() ? page : page.resolveSibling(target[0]).normalize();
        if ((isPackaged(page) && !isPackaged(file))
            || !Files.exists(file)
            || (target.length > 1 && !headings(file).contains(target[1]))) {
          broken.add(ROOT.relativize(page) + ": " + link.group(1));
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void theIndexListsEveryPage() throws IOException {
    Path docs = ROOT.resolve("docs");
    List<String> links =
        files(".md").stream()
            .filter(page -> page.startsWith(docs) && !page.startsWith(docs.resolve("decisions")))
            .filter(page -> !page.endsWith("README.md"))
            .map(page -> "(" + docs.relativize(page) + ")")
            .toList();

    assertThat(Files.readString(docs.resolve("README.md"))).contains(links);
  }

  /// The distribution has the manual without the sources.
  private static boolean isPackaged(Path file) {
    return file.startsWith(ROOT.resolve("docs")) || file.equals(ROOT.resolve("README.md"));
  }

  /// As GitHub names them.
  private static Set<String> headings(Path page) throws IOException {
    return HEADING
        .matcher(Files.readString(page))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\w\\- ]", "").replace(' ', '-'))
        .collect(toCollection(TreeSet::new));
  }

  @Test
  void decisionsAreNumberedWithoutGapsAndThoseThatAreCitedExist() throws IOException {
    TreeSet<Integer> pages = new TreeSet<>();
    try (Stream<Path> decisions = Files.list(ROOT.resolve("docs/decisions"))) {
      decisions.forEach(
          page -> pages.add(Integer.valueOf(page.getFileName().toString().substring(0, 4))));
    }
    assertThat(pages.getFirst()).isEqualTo(1);
    assertThat(pages.getLast()).isEqualTo(pages.size());

    List<String> unknown = new ArrayList<>();
    for (String suffix : List.of(".md", ".java")) {
      for (Path file : files(suffix)) {
        CITED
            .matcher(Files.readString(file))
            .results()
            .filter(cited -> !pages.contains(Integer.valueOf(cited.group(1))))
            .forEach(cited -> unknown.add(ROOT.relativize(file) + ": " + cited.group()));
      }
    }
    assertThat(unknown).isEmpty();
  }

  /// Of the sources and the manual, not of what was built or fetched.
  private static List<Path> files(String suffix) throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> rooms = Files.list(ROOT)) {
      for (Path room : rooms.toList()) {
        Path sources = room.endsWith("docs") ? room : room.resolve("src");
        for (Path folder : List.of(ROOT, room, sources)) {
          int depth = folder.equals(sources) ? Integer.MAX_VALUE : 1;
          if (Files.isDirectory(folder)) {
            try (Stream<Path> all = Files.walk(folder, depth)) {
              all.filter(file -> file.toString().endsWith(suffix)).forEach(files::add);
            }
          }
        }
      }
    }
    return files.stream().distinct().toList();
  }
}
