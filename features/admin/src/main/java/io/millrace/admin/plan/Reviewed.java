package io.millrace.admin.plan;

/// A plan of any change. The broker applies it only if its request has the [Consent] that the
/// review requires.
public interface Reviewed {
  Review review();
}
