/// The trash of a cluster. Each broker keeps what it has removed ([io.millrace.log.trash]). An
/// operation surveys all brokers, and derives the entries from their reports.
@NullMarked
package io.millrace.server.feature.trash;

import org.jspecify.annotations.NullMarked;
