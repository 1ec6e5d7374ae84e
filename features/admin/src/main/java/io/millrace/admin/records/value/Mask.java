package io.millrace.admin.records.value;

import org.jspecify.annotations.Nullable;

/// What of a value stays hidden.
public interface Mask {

  /// Replaces hidden text.
  String DOTS = "••••";

  Mask NONE =
      new Mask() {
        @Override
        public boolean isNone() {
          return true;
        }

        @Override
        public @Nullable String insteadOfAll(String text) {
          return null;
        }

        @Override
        public @Nullable String insteadOf(String path, @Nullable String text) {
          return null;
        }
      };

  /// Whether all may be seen. Otherwise a value without fields that can be read is hidden as a
  /// whole.
  boolean isNone();

  /// What is shown instead of the whole value; null where only fields are hidden.
  @Nullable String insteadOfAll(String text);

  /// What is shown instead of a field; null where it may be seen.
  ///
  /// @param path names with dots between; elements of a list have that of the list
  /// @param text null for an object
  @Nullable String insteadOf(String path, @Nullable String text);
}
