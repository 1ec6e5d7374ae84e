package io.millrace.artifacts.licenses;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// The text of `THIRD-PARTY.txt`: an index of the libraries, then each distinct licence or notice.
final class LicenseReport {
  /// The text of these licences is complete without a copyright holder.
  private static final Set<String> SELF_CONTAINED = Set.of("Apache-2.0", "EPL-2.0", "MIT-0");

  private static final String RULE = "\n" + "=".repeat(80) + "\n";

  private final Map<String, String> standardTexts;
  private final Set<String> index = new TreeSet<>();
  private final Map<String, Set<String>> librariesByText = new LinkedHashMap<>();

  /// @param standardTexts licence texts by SPDX identifier
  LicenseReport(Map<String, String> standardTexts) {
    this.standardTexts = standardTexts;
  }

  /// @param declared the SPDX identifiers in the library's metadata
  /// @param ownTexts the licence and notice files that the library contains
  /// @throws IllegalStateException if its licence or a required copyright notice is unknown
  void add(
      String library, Collection<String> declared, List<String> ownTexts, List<Attribution> added) {
    Set<String> licenses = new TreeSet<>(declared);
    added.forEach(attribution -> licenses.add(attribution.license()));
    boolean attributed = !ownTexts.isEmpty() || !added.isEmpty();
    if (licenses.isEmpty() || !(attributed || SELF_CONTAINED.containsAll(licenses))) {
      throw new IllegalStateException(
          library + " lacks a licence or a copyright notice; add it to attributions.txt");
    }
    StringBuilder entry = new StringBuilder(library + ": " + String.join(", ", licenses));
    added.forEach(each -> entry.append("\n    " + each.license() + ": " + each.notice()));
    index.add(entry.toString());
    licenses.forEach(license -> quote(library, standardText(license)));
    ownTexts.forEach(text -> quote(library, text));
  }

  private String standardText(String license) {
    String text = standardTexts.get(license);
    if (text == null) {
      throw new IllegalStateException("the text of the licence " + license + " is unknown");
    }
    return license + "\n\n" + text;
  }

  private void quote(String library, String text) {
    librariesByText.computeIfAbsent(text.strip(), _ -> new TreeSet<>()).add(library);
  }

  String text() {
    StringBuilder out = new StringBuilder("Third-party software in Millrace, unmodified\n\n");
    index.forEach(entry -> out.append(entry).append('\n'));
    librariesByText.forEach(
        (text, libraries) -> out.append(RULE + String.join("\n", libraries) + RULE + text + "\n"));
    return out.toString();
  }
}
