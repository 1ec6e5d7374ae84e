/// Writes the records of a dead-letter topic back to their original topics, exactly once.
@NullMarked
package io.millrace.admin.records.sendback;

import org.jspecify.annotations.NullMarked;
