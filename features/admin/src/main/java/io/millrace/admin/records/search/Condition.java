package io.millrace.admin.records.search;

import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.value.Content;
import java.util.List;
import java.util.function.Predicate;

/// What a record must have to be found.
sealed interface Condition {

  boolean holds(Candidate candidate);

  /// Somewhere in its key, its value or its headers.
  record Anywhere(Predicate<Content> content, Predicate<String> headerName) implements Condition {
    @Override
    public boolean holds(Candidate candidate) {
      if (content.test(candidate.value()) || content.test(candidate.key())) {
        return true;
      }
      for (StoredRecord.Header header : candidate.record().headers()) {
        if (headerName.test(header.name()) || content.test(candidate.header(header))) {
          return true;
        }
      }
      return false;
    }
  }

  /// A key that passes the test.
  record Key(Predicate<Content> key) implements Condition {
    @Override
    public boolean holds(Candidate candidate) {
      return key.test(candidate.key());
    }
  }

  /// A header with this name, whose value passes the test.
  record Header(String name, Predicate<Content> value) implements Condition {
    @Override
    public boolean holds(Candidate candidate) {
      for (StoredRecord.Header header : candidate.record().headers()) {
        if (header.name().equals(name) && value.test(candidate.header(header))) {
          return true;
        }
      }
      return false;
    }
  }

  /// A field of the value that compares so; of the key where the value has no fields.
  record Field(String path, Predicate<String> comparison) implements Condition {
    @Override
    public boolean holds(Candidate candidate) {
      Content value = candidate.value();
      return value.json() == null ? hasField(candidate.key()) : hasField(value);
    }

    private boolean hasField(Content content) {
      boolean[] found = {false};
      content.fields((at, text) -> found[0] = at.equals(path) && comparison.test(text));
      return found[0];
    }
  }

  /// At least one of the queries matches, including its partitions and offsets.
  record AnyOf(List<Query> queries) implements Condition {
    @Override
    public boolean holds(Candidate candidate) {
      return queries.stream()
          .anyMatch(query -> query.covers(candidate.record()) && query.matches(candidate));
    }
  }
}
