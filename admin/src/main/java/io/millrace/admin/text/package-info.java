/// Formats counts, durations and shell commands for the command line and the console.
@NullMarked
package io.millrace.admin.text;

import org.jspecify.annotations.NullMarked;
