/// Edits a record before it is sent, and builds the equivalent command.
@NullMarked
package io.millrace.console.records.change;

import org.jspecify.annotations.NullMarked;
