package io.millrace.cli.top;

import java.util.List;
import java.util.Locale;

/// What of the figures a person wants to see, as the keys have chosen it.
final class View {
  private static final int LONGEST_FILTER = 100;
  private static final char ESCAPE = '\033';
  private static final int LEAP = 10;

  private final int[] sorts = Part.ALL.stream().mapToInt(Part::first).toArray();
  private int chosen = 1;
  private int skipped;
  private final String[] filters = {"", "", "", ""};
  private boolean typing;
  private boolean ended;

  /// Takes what was typed: letters, and the sequences that terminals send for other keys.
  void type(String keys) {
    for (int at = 0; at < keys.length() && !ended; at++) {
      char key = keys.charAt(at);
      if (key == ESCAPE && at + 2 < keys.length() && "[O".indexOf(keys.charAt(at + 1)) >= 0) {
        at += 2;
        arrow(keys.charAt(at));
        while (at + 1 < keys.length() && Character.isDigit(keys.charAt(at))) {
          at++;
        }
      } else if (typing) {
        typeFilter(key);
      } else {
        press(key);
      }
    }
  }

  private void arrow(char code) {
    switch (code) {
      case 'A' -> scroll(-1);
      case 'B' -> scroll(1);
      case 'C' -> choose(chosen + 1);
      case 'D' -> choose(chosen - 1);
      case '5' -> scroll(-LEAP);
      case '6' -> scroll(LEAP);
      default -> {}
    }
  }

  private void press(char key) {
    switch (key) {
      case 'q', 'Q' -> ended = true;
      case '/' -> typing = true;
      case ESCAPE -> filterBy("");
      case '\t' -> choose(chosen + 1);
      case 's' -> {
        sorts[chosen] = (sorts[chosen] + 1) % Part.ALL.get(chosen).columns().size();
        skipped = 0;
      }
      default -> {
        for (int part = 0; part < Part.ALL.size(); part++) {
          if (Part.ALL.get(part).key() == key) {
            choose(part);
          }
        }
      }
    }
  }

  private void typeFilter(char key) {
    if (key == '\n' || key == '\r') {
      typing = false;
    } else if (key == ESCAPE) {
      typing = false;
      filterBy("");
    } else if (key == '\b' || key == 0x7f) {
      filterBy(filter().substring(0, Math.max(0, filter().length() - 1)));
    } else if (key >= ' ' && filter().length() < LONGEST_FILTER) {
      filterBy(filter() + key);
    }
  }

  private void filterBy(String text) {
    filters[chosen] = text;
    skipped = 0;
  }

  private void choose(int part) {
    chosen = Math.floorMod(part, Part.ALL.size());
    skipped = 0;
  }

  private void scroll(int rows) {
    skipped = Math.max(0, skipped + rows);
  }

  /// Keeps the last row in sight.
  void limitScrolling(int most) {
    skipped = Math.min(skipped, Math.max(0, most));
  }

  /// The rows of a part that have the text of its filter in their name, in order.
  <R> List<R> rows(Part<R> part, Figures figures) {
    String wanted = filters[Part.ALL.indexOf(part)].toLowerCase(Locale.ROOT);
    var name = part.columns().getFirst().text();
    return part.rows().apply(figures).stream()
        .filter(row -> name.apply(row).toLowerCase(Locale.ROOT).contains(wanted))
        .sorted(
            part.columns().get(sort(part)).order().thenComparing(part.columns().getFirst().order()))
        .toList();
  }

  /// The column that sorts this part.
  int sort(Part<?> part) {
    return sorts[Part.ALL.indexOf(part)];
  }

  boolean isChosen(Part<?> part) {
    return Part.ALL.get(chosen) == part;
  }

  /// Rows of the chosen part that were scrolled away.
  int skipped() {
    return skipped;
  }

  /// That of the chosen part.
  String filter() {
    return filters[chosen];
  }

  /// Whether the filter is being typed.
  boolean typing() {
    return typing;
  }

  boolean ended() {
    return ended;
  }
}
