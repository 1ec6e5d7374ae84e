/// Single-line JSON objects for the audit log, the node log and exported documents.
@NullMarked
package io.millrace.management.json;

import org.jspecify.annotations.NullMarked;
