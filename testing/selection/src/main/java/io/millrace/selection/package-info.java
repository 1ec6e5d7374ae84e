/// Selects the tests of a build from the table `.ci/tests.tsv`, and records their durations.
///
/// JUnit finds [PartFilter] and [DurationLog] as services. Maven sets their system properties; in
/// an IDE they do nothing.
@NullMarked
package io.millrace.selection;

import org.jspecify.annotations.NullMarked;
