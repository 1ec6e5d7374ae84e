package io.millrace.admin.records.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.search.Comparison.Operator;
import io.millrace.admin.records.value.Content;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses the search syntax that `docs/use/console.md` describes.
public final class QueryParser {

  private static final int MAX_CHARACTERS = 4_000;
  private static final int MAX_TERMS = 50;

  private static final Pattern OR = Pattern.compile("OR(?![^\\s(])");

  /// At the start or the end of a query, these are words.
  private static final Pattern INFIX_OR = Pattern.compile("(?i:or|\\|\\|)(?=\\(|\\s+[^\\s)])");

  private static final Pattern AND = Pattern.compile("(?i:and|&&)(?=\\(|\\s+[^\\s)])\\s*");
  private static final Pattern HEX_KEY = Pattern.compile("\\s*0x((?:\\p{XDigit}{2})++)(?![^\\s)])");
  private static final Pattern FIELD =
      Pattern.compile("([\\p{L}\\p{N}._@$/-]+)\\s*(=?~|[<>=]=?|!=)\\s*");
  private static final Pattern HEADER = Pattern.compile("([^\\s=~\"]+)\\s*(=?~|=)\\s*");
  private static final Pattern RANGE = Pattern.compile("\\s*([\\d,]+)\\s*-\\s*");

  /// Before a word, as in `404 NOT FOUND`, it is a word itself.
  private static final Pattern NOT =
      Pattern.compile("(?:NOT\\s*(?=\\()|(?i:not)\\s+(?=key:|[hpo]:|" + FIELD.pattern() + "))");

  private final QueryScanner in;

  private final Regexes regexes = new Regexes();
  private int terms;

  /// The terms between two ORs.
  private static final class Conjunction {
    final Set<Integer> partitions = new HashSet<>();
    final List<Condition> conditions = new ArrayList<>();
    long firstOffset;
    long lastOffset = Long.MAX_VALUE;
    @Nullable String key;
    boolean empty = true;
  }

  private QueryParser(String text) {
    in = new QueryScanner(text);
  }

  /// @throws CallFailure if the query is invalid or exceeds a limit
  public static Query parse(@Nullable String text) throws CallFailure {
    if (text != null && text.length() > MAX_CHARACTERS) {
      throw CallFailure.badRequest("A search has at most " + MAX_CHARACTERS + " characters");
    }
    return new QueryParser(text == null ? "" : text).alternatives();
  }

  private Query alternatives() throws CallFailure {
    List<Query> alternatives = new ArrayList<>();
    var current = new Conjunction();
    while (in.skipBlanks() && !in.closeGroup()) {
      if (in.match(OR) != null || (!current.empty && in.match(INFIX_OR) != null)) {
        alternatives.add(finish(current, true));
        current = new Conjunction();
      } else if (current.empty || in.match(AND) == null) {
        term(current);
      }
    }
    alternatives.add(finish(current, !alternatives.isEmpty()));
    return Query.anyOf(alternatives);
  }

  private Query finish(Conjunction all, boolean besideOr) throws CallFailure {
    if (all.empty && !besideOr && terms > 0) {
      throw CallFailure.badRequest("Parentheses need a condition. Use quotes to search for them");
    }
    if (all.empty && besideOr) {
      throw CallFailure.badRequest(
          "OR needs a condition on each side. Use \"OR\" to search for the word");
    }
    return new Query(all.partitions, all.firstOffset, all.lastOffset, all.key, all.conditions);
  }

  private void term(Conjunction all) throws CallFailure {
    if (++terms > MAX_TERMS) {
      throw CallFailure.badRequest("A search has at most " + MAX_TERMS + " conditions");
    }
    if (in.match(NOT) != null) {
      throw CallFailure.badRequest(
          "A search has no NOT. Use != or the opposite comparison, or \"not\" to search for the word");
    }
    all.empty = false;
    if (in.openGroup()) {
      all.conditions.add(new Condition.AnyOf(List.of(alternatives())));
    } else if (in.skip("key:")) {
      key(all);
    } else if (in.skip("p:")) {
      all.partitions.add(
          (int) number(argument(), 9, "p: takes the number of a partition, such as p:3"));
    } else if (in.skip("o:")) {
      Matcher range = in.match(RANGE);
      long last = offset(argument());
      all.firstOffset = Math.max(all.firstOffset, range == null ? last : offset(range.group(1)));
      all.lastOffset = Math.min(all.lastOffset, last);
    } else {
      all.conditions.add(in.skip("h:") ? header() : fieldOrText());
    }
  }

  /// `0x00ff` finds these bytes, and also that text.
  private void key(Conjunction all) {
    if (in.match(HEX_KEY) instanceof Matcher hex) {
      byte[] bytes = HexFormat.of().parseHex(hex.group(1));
      all.conditions.add(
          new Condition.Key(
              shownAs("0x" + hex.group(1)).or(key -> Arrays.equals(key.bytes(), bytes))));
    } else {
      in.skipBlanks();
      all.key = in.operand();
      all.conditions.add(new Condition.Key(shownAs(all.key)));
    }
  }

  private String argument() {
    in.skipBlanks();
    return in.value();
  }

  private static long offset(String text) throws CallFailure {
    return number(text, 18, "o: takes an offset, such as o:5396, or a range, such as o:100-200");
  }

  private static long number(String text, int maxDigits, String usage) throws CallFailure {
    String digits = Comparison.withoutSeparators(text);
    if (digits.length() > maxDigits || !digits.matches("\\d+")) {
      throw CallFailure.badRequest(usage);
    }
    return Long.parseLong(digits);
  }

  private Condition header() throws CallFailure {
    in.skipBlanks();
    Matcher header = in.match(HEADER);
    if (header == null) {
      return new Condition.Header(in.value(), _ -> true);
    }
    return new Condition.Header(
        header.group(1), header.group(2).equals("=") ? shownAs(in.operand()) : onText(regex()));
  }

  private Condition fieldOrText() throws CallFailure {
    String expression = in.regex();
    if (expression != null) {
      Predicate<String> regex = regexes.compile(expression);
      return new Condition.Anywhere(onText(regex), regex);
    }
    Matcher field = in.match(FIELD);
    if (field == null) {
      var needle = new Needle(in.value());
      return new Condition.Anywhere(needle::isIn, needle::isIn);
    }
    String path = field.group(1);
    if (field.group(2).endsWith("~")) {
      return path.equals("key")
          ? new Condition.Key(onText(regex()))
          : new Condition.Field(path, regex());
    }
    return new Condition.Field(path, new Comparison(operator(field.group(2)), in.operand())::holds);
  }

  private Predicate<String> regex() throws CallFailure {
    String delimited = in.regex();
    return regexes.compile(delimited == null ? in.value() : delimited);
  }

  private static Operator operator(String symbol) {
    return switch (symbol) {
      case ">" -> Operator.GREATER;
      case ">=" -> Operator.AT_LEAST;
      case "<" -> Operator.LESS;
      case "<=" -> Operator.AT_MOST;
      case "!=" -> Operator.NOT_EQUAL;
      default -> Operator.EQUAL;
    };
  }

  private static Predicate<Content> onText(Predicate<String> test) {
    return content -> content.text() instanceof String text && test.test(text);
  }

  private static Predicate<Content> shownAs(String wanted) {
    byte[] bytes = wanted.getBytes(UTF_8);
    return content ->
        Arrays.equals(content.bytes(), bytes)
            || wanted.equals(content.show(false, 4 * wanted.length() + 4).text());
  }
}
