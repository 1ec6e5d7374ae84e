/// The trash of a cluster. Each broker keeps what it has removed ([io.millrace.trash]). An
/// operation surveys all brokers, and derives the entries from their reports.
@NullMarked
package io.millrace.trash.feature;

import org.jspecify.annotations.NullMarked;
