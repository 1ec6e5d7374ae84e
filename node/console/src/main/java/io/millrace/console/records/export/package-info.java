/// Records as files: JSON lines, and tables for spreadsheets.
@NullMarked
package io.millrace.console.records.export;

import org.jspecify.annotations.NullMarked;
