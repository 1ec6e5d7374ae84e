package io.millrace.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks the links in the manual, and the pages and decisions that other files name.
class DocumentationTest {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
  private static final Pattern NAMED_PAGE =
      Pattern.compile(
          "(?:\"(?<title>[\\w ]+)\\\\?\" in `?)?"
              + "(?<page>docs/[\\w/-]+\\.(?:md|json))(?:#(?<anchor>[\\w-]+))?");
  private static final String TEXT_FILE =
      "[\\w-]+|.*\\.(md|java|js|ts|tsx|xml|ya?ml|tpl|txt|json|properties|service)";
  private static final Pattern CITED = Pattern.compile("(?i)\\bdecisions?[ /\\n]+0*([0-9]+)");

  @Test
  void everyLinkLeadsToAPageAndItsHeading() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : files(".*\\.md")) {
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

  /// Covers messages, `--help`, comments, and the files of packages and deployments.
  @Test
  void everyPageAndSectionThatAFileNamesExists() throws IOException {
    List<String> broken = new ArrayList<>();
    List<String> named = new ArrayList<>();
    for (Path file : files(TEXT_FILE)) {
      String text = Files.readString(file, ISO_8859_1);
      if (!text.contains("docs/")) {
        continue;
      }
      Matcher name = NAMED_PAGE.matcher(text);
      while (name.find()) {
        Path page = ROOT.resolve(name.group("page"));
        String anchor =
            name.group("title") == null ? name.group("anchor") : anchor(name.group("title"));
        named.add(file.getFileName() + (anchor == null ? "" : "#" + anchor));
        if (!Files.exists(page) || (anchor != null && !headings(page).contains(anchor))) {
          broken.add(ROOT.relativize(file) + ": " + name.group());
        }
      }
    }
    assertThat(broken).isEmpty();
    assertThat(named)
        .contains("IdentityException.java#restore-the-metadata", "alerts.yml", "Containerfile");
  }

  @Test
  void theIndexListsEveryPage() throws IOException {
    Path docs = ROOT.resolve("docs");
    List<String> links =
        files(".*\\.md").stream()
            .filter(page -> page.startsWith(docs) && !page.startsWith(docs.resolve("decisions")))
            .filter(page -> !page.endsWith("README.md"))
            .map(page -> "(" + docs.relativize(page) + ")")
            .toList();

    assertThat(Files.readString(docs.resolve("README.md"))).contains(links);
  }

  /// The distribution has the manual without the sources.
  private static boolean isPackaged(Path file) {
    return file.startsWith(ROOT.resolve("docs"))
        || file.equals(ROOT.resolve("README.md"))
        || file.equals(ROOT.resolve("CHANGELOG.md"));
  }

  private static Set<String> headings(Path page) throws IOException {
    return HEADING
        .matcher(Files.readString(page))
        .results()
        .map(heading -> anchor(heading.group(1)))
        .collect(toCollection(TreeSet::new));
  }

  /// The name that GitHub gives a heading.
  private static String anchor(String heading) {
    return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w\\- ]", "").replace(' ', '-');
  }

  @Test
  void theDecisionsThatAreCitedExist() throws IOException {
    TreeSet<Integer> pages = new TreeSet<>();
    for (Path page : decisionPages()) {
      pages.add(Integer.valueOf(page.getFileName().toString().substring(0, 4)));
    }
    assertThat(pages).hasSameSizeAs(decisionPages());

    List<String> unknown = new ArrayList<>();
    for (Path file : files(".*\\.(md|java)")) {
      CITED
          .matcher(Files.readString(file))
          .results()
          .filter(cited -> !pages.contains(Integer.valueOf(cited.group(1))))
          .forEach(cited -> unknown.add(ROOT.relativize(file) + ": " + cited.group()));
    }
    assertThat(unknown).isEmpty();
  }

  @Test
  void eachDecisionIsInTheIndexAndItsFileNameUsesWordsOfItsTitle() throws IOException {
    String index = Files.readString(ROOT.resolve("docs/decisions/README.md"));
    for (Path page : decisionPages()) {
      String name = page.getFileName().toString();
      String title = Files.readAllLines(page).getFirst().split("\\. ", 2)[1];
      assertThat(index).contains("[" + title + "](" + name + ")");
      assertThat(title.toLowerCase(Locale.ROOT))
          .as(name)
          .contains(name.substring("0000-".length(), name.length() - ".md".length()).split("-"));
    }
  }

  private static List<Path> decisionPages() throws IOException {
    try (Stream<Path> pages = Files.list(ROOT.resolve("docs/decisions"))) {
      return pages.filter(page -> !page.endsWith("README.md")).toList();
    }
  }

  /// The files whose names match, without build output, downloads and recordings of releases.
  private static List<Path> files(String names) throws IOException {
    return files(ROOT, Pattern.compile(names));
  }

  private static List<Path> files(Path directory, Pattern names) throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> entries = Files.list(directory)) {
      for (Path entry : entries.toList()) {
        String name = entry.getFileName().toString();
        if (Files.isDirectory(entry, NOFOLLOW_LINKS)) {
          if (!name.matches("\\..*|target|node_modules") && !entry.endsWith("resources/releases")) {
            files.addAll(files(entry, names));
          }
        } else if (names.matcher(name).matches() && Files.isRegularFile(entry)) {
          files.add(entry);
        }
      }
    }
    return files;
  }
}
